package dev.skein.backup.model;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** What to back up, and how fast. Immutable. */
public final class BackupOptions {

    /** The default limit of backups and restores, in uncompressed bytes per second: 128 MiB. */
    public static final long BYTES_PER_SECOND_DEFAULT = 128L << 20;

    private static final long BYTES_PER_SECOND_MIN = 64L << 10;

    private final Set<String> namespaces = new TreeSet<>();
    private boolean keys;
    private boolean allowStale;
    private long bytesPerSecond = BYTES_PER_SECOND_DEFAULT;
    private Consumer<BackupProgress> progress = ignored -> {};

    private BackupOptions() {}

    /** All namespaces, without API keys. */
    public static BackupOptions defaults() {
        return new BackupOptions();
    }

    /** Adds a namespace to those that are backed up. Without any, all are. */
    public BackupOptions withNamespace(String name) {
        ChannelName.checkNamespace(name);
        return with(copy -> copy.namespaces.add(name));
    }

    /** Whether to include the API keys, with the hashes of their secrets, and the token revocations. */
    public BackupOptions withKeys(boolean included) {
        return with(copy -> copy.keys = included);
    }

    /** Whether to read shards without a quorum. The backup may then miss acknowledged messages and deletions. */
    public BackupOptions withAllowStale(boolean allowed) {
        return with(copy -> copy.allowStale = allowed);
    }

    /** Limits the uncompressed bytes per second: at least 64 KiB, or 0 for no limit. */
    public BackupOptions withBytesPerSecond(long limit) {
        checkRate(limit);
        return with(copy -> copy.bytesPerSecond = limit);
    }

    /** The listener is called often, by one thread at a time. An exception from it fails the backup. */
    public BackupOptions withProgress(Consumer<BackupProgress> listener) {
        Objects.requireNonNull(listener, "listener");
        return with(copy -> copy.progress = listener);
    }

    public List<String> namespaces() {
        return List.copyOf(namespaces);
    }

    public boolean keys() {
        return keys;
    }

    public boolean allowStale() {
        return allowStale;
    }

    public long bytesPerSecond() {
        return bytesPerSecond;
    }

    public Consumer<BackupProgress> progress() {
        return progress;
    }

    static void checkRate(long limit) {
        Checks.check(limit == 0 || limit >= BYTES_PER_SECOND_MIN, "rate", limit, "at least 64KiB, or 0 for no limit");
    }

    private BackupOptions with(Consumer<BackupOptions> change) {
        BackupOptions copy = new BackupOptions();
        copy.namespaces.addAll(namespaces);
        copy.keys = keys;
        copy.allowStale = allowStale;
        copy.bytesPerSecond = bytesPerSecond;
        copy.progress = progress;
        change.accept(copy);
        return copy;
    }
}
