package dev.skein.replication.shard.consumer;

import dev.skein.proto.replication.v1.ChannelLoss;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.LoadGuard;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreReader;
import dev.skein.replication.store.StoreView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the progress of consumer groups as the last finished batch left it. Thread-safe. */
public final class ConsumerReader {

    /**
     * A group's progress at one moment.
     *
     * @param channels all its rows, in no particular order
     */
    public record StoredGroup(ConsumerProgress header, List<ChannelProgress> channels) {}

    private final ShardStore store;
    private final LoadGuard guard;
    private final Supplier<Map<String, ConsumerProgress>> headers;

    public ConsumerReader(ShardStore store, LoadGuard guard, Supplier<Map<String, ConsumerProgress>> headers) {
        this.store = store;
        this.guard = guard;
        this.headers = headers;
    }

    /** All groups by name, from memory. Apply may change the map while it is read. */
    public Map<String, ConsumerProgress> headers() {
        return headers.get();
    }

    /**
     * Reads a group and its rows. Blocks for the disk.
     *
     * @throws dev.skein.replication.ReplicationException while a snapshot is being loaded
     */
    public Optional<StoredGroup> load(String group) {
        try (StoreView view = guard.view(store)) {
            return find(view, group).map(rows -> new StoredGroup(rows.header(), rows.channels.list(Integer.MAX_VALUE)));
        }
    }

    /** Up to {@code max} of a group's unreported losses, in no particular order. Otherwise like {@link #load}. */
    public List<ChannelLoss> losses(String group, int max) {
        try (StoreView view = guard.view(store)) {
            return find(view, group).map(rows -> rows.losses.list(max)).orElse(List.of());
        }
    }

    /** Every group is done with all messages before this log time. Otherwise like {@link #load}. */
    public long doneBeforeMillis() {
        try (StoreView view = guard.view(store)) {
            return headers().keySet().stream()
                    .flatMap(group -> find(view, group).stream())
                    .mapToLong(group -> Backlog.oldestMillis(view, group))
                    .min()
                    .orElse(Backlog.NONE);
        }
    }

    /** Begins to read the groups' progress for a backup. */
    public BacklogExport backlogs() {
        return new BacklogExport(() -> guard.view(store), headers());
    }

    static Optional<GroupRows> find(StoreReader view, String group) {
        return Optional.ofNullable(view.get(Keys.consumer(group))).map(row -> GroupRows.read(view, row));
    }
}
