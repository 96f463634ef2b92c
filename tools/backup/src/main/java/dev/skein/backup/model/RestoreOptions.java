package dev.skein.backup.model;

import dev.skein.client.admin.SurvivalGoal;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What to restore, and with which changes. Immutable. */
public final class RestoreOptions {

    private final Set<String> namespaces = new TreeSet<>();
    private @Nullable String newName;
    private @Nullable Instant until;
    private @Nullable String untilExpression;
    private boolean undoRemovals;
    private int shards;
    private @Nullable Duration retentionAge;
    private @Nullable String homeRegion;
    private @Nullable List<String> regions;
    private SurvivalGoal survivalGoal = SurvivalGoal.DEFAULT;
    private boolean keys;
    private long bytesPerSecond = BackupOptions.BYTES_PER_SECOND_DEFAULT;
    private Consumer<BackupProgress> progress = ignored -> {};

    private RestoreOptions() {}

    /** All namespaces that existed at the last increment, with their names and settings, and no API keys. */
    public static RestoreOptions defaults() {
        return new RestoreOptions();
    }

    /** Adds a namespace to those that are restored. It may have been deleted since its last increment. */
    public RestoreOptions withNamespace(String name) {
        ChannelName.checkNamespace(name);
        return with(copy -> copy.namespaces.add(name));
    }

    /** Restores a single namespace under another name. */
    public RestoreOptions withNewName(String name) {
        ChannelName.checkNamespace(name);
        return with(copy -> copy.newName = name);
    }

    /**
     * Leaves out messages published after this time. Keys get their values of then; deletions stay in effect. A time
     * before the last forced recovery or creation of a namespace needs {@link #withUndoRemovals}.
     */
    public RestoreOptions withUntil(Instant time) {
        boolean valid = !time.isBefore(Instant.EPOCH) && time.isBefore(Instant.ofEpochMilli(Long.MAX_VALUE));
        Checks.check(valid, "until", time, "a time after 1970");
        return with(copy -> {
            copy.until = time;
            copy.untilExpression = null;
        });
    }

    /**
     * The same for a time that was computed from an expression such as {@code 2h ago}. An interrupted restore with the
     * same expression resumes with the time that it began with.
     */
    public RestoreOptions withUntil(Instant time, String expression) {
        Objects.requireNonNull(expression, "expression");
        return withUntil(time).with(copy -> copy.untilExpression = expression);
    }

    /**
     * Together with {@link #withUntil}: restores the history of the last increment before that time, and ignores the
     * removals that later increments record. This brings back deleted, purged and superseded messages, those that a
     * forced recovery lost, and the earlier namespace of a reused name. Erased users stay erased.
     */
    public RestoreOptions withUndoRemovals(boolean undone) {
        return with(copy -> copy.undoRemovals = undone);
    }

    /** Another number of shards: 1 to 1,024, or 0 for that of the backup. */
    public RestoreOptions withShards(int count) {
        Checks.check(count >= 0 && count <= Limits.SHARDS_MAX, "shards", count, "1 to " + Limits.SHARDS_MAX);
        return with(copy -> copy.shards = count);
    }

    /** Another retention age, or zero for none. Messages keep their times, so an old backup may need a longer one. */
    public RestoreOptions withRetentionAge(Duration age) {
        boolean valid =
                age.compareTo(Duration.ofMillis(1)) >= 0 && age.compareTo(Duration.ofMillis(Long.MAX_VALUE)) <= 0;
        Checks.check(valid || age.isZero(), "retention age", age, "0, or 1 to 2^63-1 ms");
        return with(copy -> copy.retentionAge = age);
    }

    /** Another home region. By default it is that of the backup if the cluster has it, or else the first region. */
    public RestoreOptions withHomeRegion(String region) {
        Objects.requireNonNull(region, "region");
        return with(copy -> copy.homeRegion = region);
    }

    /**
     * Other regions that may store the namespace; empty: all. By default they are those of the backup, and a cluster
     * that lacks one of them refuses the restore.
     */
    public RestoreOptions withRegions(List<String> regions) {
        List<String> wanted = List.copyOf(regions);
        return with(copy -> copy.regions = wanted);
    }

    /** Another survival goal. By default it is that of the backup if the cluster can meet it. */
    public RestoreOptions withSurvivalGoal(SurvivalGoal goal) {
        Objects.requireNonNull(goal, "goal");
        return with(copy -> copy.survivalGoal = goal);
    }

    /** Whether to add the API keys of the restored history. Revocations are added in any case. */
    public RestoreOptions withKeys(boolean included) {
        return with(copy -> copy.keys = included);
    }

    /** Limits the uncompressed bytes per second: at least 64 KiB, or 0 for no limit. */
    public RestoreOptions withBytesPerSecond(long limit) {
        BackupOptions.checkRate(limit);
        return with(copy -> copy.bytesPerSecond = limit);
    }

    /** The listener is called often, by one thread at a time. An exception from it fails the restore. */
    public RestoreOptions withProgress(Consumer<BackupProgress> listener) {
        Objects.requireNonNull(listener, "listener");
        return with(copy -> copy.progress = listener);
    }

    public List<String> namespaces() {
        return List.copyOf(namespaces);
    }

    public Optional<String> newName() {
        return Optional.ofNullable(newName);
    }

    public Optional<Instant> until() {
        return Optional.ofNullable(until);
    }

    public Optional<String> untilExpression() {
        return Optional.ofNullable(untilExpression);
    }

    public boolean undoRemovals() {
        return undoRemovals;
    }

    public Optional<Duration> retentionAge() {
        return Optional.ofNullable(retentionAge);
    }

    public int shards() {
        return shards;
    }

    public Optional<String> homeRegion() {
        return Optional.ofNullable(homeRegion);
    }

    public Optional<List<String>> regions() {
        return Optional.ofNullable(regions);
    }

    public SurvivalGoal survivalGoal() {
        return survivalGoal;
    }

    public boolean keys() {
        return keys;
    }

    public long bytesPerSecond() {
        return bytesPerSecond;
    }

    public Consumer<BackupProgress> progress() {
        return progress;
    }

    private RestoreOptions with(Consumer<RestoreOptions> change) {
        RestoreOptions copy = new RestoreOptions();
        copy.namespaces.addAll(namespaces);
        copy.newName = newName;
        copy.until = until;
        copy.untilExpression = untilExpression;
        copy.undoRemovals = undoRemovals;
        copy.shards = shards;
        copy.retentionAge = retentionAge;
        copy.homeRegion = homeRegion;
        copy.regions = regions;
        copy.survivalGoal = survivalGoal;
        copy.keys = keys;
        copy.bytesPerSecond = bytesPerSecond;
        copy.progress = progress;
        change.accept(copy);
        return copy;
    }
}
