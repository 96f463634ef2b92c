package dev.skein.replication.shard.consumer;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ConsumerAdvance;
import dev.skein.proto.replication.v1.ConsumerCommand;
import dev.skein.proto.replication.v1.ConsumerFloor;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.proto.replication.v1.ConsumerStart;
import dev.skein.proto.replication.v1.PendingChannels;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.RemovalListener;
import dev.skein.replication.shard.channel.TrimmedRun;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.store.Cursor;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Applies the commands of consumer groups. Memory holds each group's header, and the rows that the present batch has
 * used. Owned by the apply thread.
 */
public final class ConsumerTable implements RemovalListener {

    private final PendingWrites writes;
    private final Progress progress;

    /** Sorted, because the digest depends on the order in which losses are recorded. */
    private final Map<String, GroupRows> groups = new TreeMap<>();

    /** The groups that hold buckets in memory. */
    private final Set<GroupRows> used = new HashSet<>();

    /** The groups that have changed since the last {@link #show}. */
    private final Set<String> changed = new HashSet<>();

    private final Map<String, ConsumerProgress> headers = new ConcurrentHashMap<>();
    private final Map<String, ConsumerProgress> headersView = Collections.unmodifiableMap(headers);

    /** The latest version of the definitions in any start or drop. It takes the place of tombstones. */
    private long definitionsVersion;

    public ConsumerTable(PendingWrites writes, Progress progress) {
        this.writes = writes;
        this.progress = progress;
        byte[] version =
                progress.hasLevel(FeatureLevel.CONSUMER_GROUPS) ? writes.get(Keys.consumerDefinitions()) : null;
        if (version == null) {
            return;
        }
        definitionsVersion = new RowReader(version).number();
        try (Cursor rows = writes.ascending(Keys.after(Keys.consumerDefinitions()), Keys.end(Keys.CONSUMERS))) {
            while (rows.next()) {
                GroupRows group = GroupRows.read(writes, rows.value());
                groups.put(group.name(), group);
                headers.put(group.name(), group.header());
            }
        }
    }

    /** Applies a command, or returns why it has no effect. */
    public Optional<Error> apply(ConsumerCommand command) {
        if (!progress.hasLevel(FeatureLevel.CONSUMER_GROUPS)) {
            return Optional.of(Refusals.level(progress.policy.getFeatureLevel(), FeatureLevel.CONSUMER_GROUPS));
        }
        String name = command.getGroup();
        Optional<Error> refusal = ConsumerRules.name(name).or(() -> switch (command.getKindCase()) {
            case START -> start(name, command.getStart());
            case ADVANCE -> advance(name, command.getAdvance());
            case DROP -> drop(name, command.getDrop().getDefinitionsVersion());
            case KIND_NOT_SET -> ConsumerRules.malformed("command", "empty", "start, advance or drop");
        });
        progress.digest.add(refusal.map(Error::getReasonValue).orElse(0));
        GroupRows group = groups.get(name);
        if (group != null) {
            used.add(group);
            digest(group);
        }
        return refusal;
    }

    /** Stores progress from a backup, unless a dispatcher has recorded some, or the group was reset since. */
    public Optional<Error> restore(PendingChannels pending, Function<String, ChannelHead> heads) {
        if (!progress.hasLevel(FeatureLevel.COMBINED)) {
            return Optional.of(Refusals.level(progress.policy.getFeatureLevel(), FeatureLevel.COMBINED));
        }
        String name = pending.getGroup();
        GroupRows present = groups.get(name);
        if (present != null
                && (present.header.getVersion() != 0 || present.header.getGeneration() > pending.getGeneration())) {
            return Optional.empty();
        }
        ConsumerCommand.Builder command = ConsumerCommand.newBuilder().setGroup(name);
        command.getStartBuilder()
                .setGeneration(pending.getGeneration())
                .setDefinitionsVersion(definitionsVersion)
                .setPattern(pending.getPattern())
                .setFloor(ConsumerFloor.newBuilder()
                        .setIndex(progress.index)
                        .setShardSerial(progress.shardSerial)
                        .setTimeMs(progress.logTime));
        Optional<Error> refusal = apply(command.build());
        if (refusal.isEmpty()) {
            GroupRows group = Objects.requireNonNull(groups.get(name));
            pending.getChannelsList()
                    .forEach(row -> RestoredRows.add(writes, group, heads.apply(row.getChannel()), row));
            changed.add(name);
            digest(group);
        }
        return refusal;
    }

    /** Retention has removed a run. See {@link Losses}. */
    @Override
    public void trimmed(ChannelHead head, TrimmedRun run) {
        if (groups.isEmpty() || !run.wasReadable()) {
            return;
        }
        String channel = head.channel();
        for (GroupRows group : groups.values()) {
            if (group.matches(channel)) {
                used.add(group);
                if (new Losses(group, writes, head, run.decoded(), progress.logTime).record(run.firstReadable()) > 0) {
                    changed.add(group.name());
                    digest(group);
                }
            }
        }
    }

    /** Adds the batch's changes to the pending writes. */
    public void settle() {
        for (GroupRows group : used) {
            if (changed.contains(group.name())) {
                group.flush(writes);
            } else {
                group.release();
            }
        }
        used.clear();
    }

    /** Makes the written batch visible, and returns the headers. The map is thread-safe and follows later batches. */
    public Map<String, ConsumerProgress> show() {
        for (String name : changed) {
            GroupRows group = groups.get(name);
            if (group == null) {
                headers.remove(name);
            } else {
                headers.put(name, group.header());
            }
        }
        changed.clear();
        return headersView;
    }

    private Optional<Error> start(String name, ConsumerStart start) {
        GroupRows present = groups.get(name);
        if (present != null && present.header.getGeneration() == start.getGeneration()) {
            return Optional.empty();
        }
        Optional<Error> refusal = ConsumerRules.start(
                        start, groups.size() - (present == null ? 0 : 1), progress.shardSerial)
                .or(() -> drop(name, start.getDefinitionsVersion()));
        if (refusal.isEmpty()) {
            ConsumerProgress header = ConsumerProgress.newBuilder()
                    .setGroup(name)
                    .setGeneration(start.getGeneration())
                    .setPattern(start.getPattern())
                    .setVersion(start.getVersion())
                    .setFloor(start.getFloor())
                    .build();
            groups.put(name, new GroupRows(writes, header));
            changed.add(name);
        }
        return refusal;
    }

    private Optional<Error> drop(String name, long version) {
        Optional<Error> refusal = ConsumerRules.definitions(version, definitionsVersion);
        if (refusal.isPresent()) {
            return refusal;
        }
        definitionsVersion = version;
        writes.put(Keys.consumerDefinitions(), new RowWriter().number(version).done());
        progress.digest.add(version);
        GroupRows group = groups.remove(name);
        if (group != null) {
            group.discard(writes);
            used.remove(group);
            changed.add(name);
        }
        return Optional.empty();
    }

    private Optional<Error> advance(String name, ConsumerAdvance advance) {
        GroupRows group = groups.get(name);
        if (group == null) {
            return ConsumerRules.stale("group", name, "one that was started in this shard");
        }
        Optional<Error> refusal = ConsumerRules.advance(advance, group, progress.shardSerial);
        if (refusal.isEmpty()) {
            advanceRows(group, advance);
            advanceHeader(group.header, advance);
            changed.add(name);
        }
        return refusal;
    }

    private void advanceRows(GroupRows group, ConsumerAdvance advance) {
        advance.getRemovesList().forEach(group.channels::remove);
        for (ChannelProgress row : advance.getPutsList()) {
            group.channels.put(row);
            progress.digest.add(row.getChannel().hashCode());
            progress.digest.add(row.getDoneThrough());
            progress.digest.add(row.getSerializedSize());
        }
        advance.getReportedList().forEach(loss -> Losses.reported(group, loss));
    }

    private static void advanceHeader(ConsumerProgress.Builder header, ConsumerAdvance advance) {
        if (advance.hasFloor()) {
            header.setFloor(advance.getFloor());
        }
        header.setVersion(advance.getVersion())
                .setLostUnlisted(Math.max(0, header.getLostUnlisted() - advance.getReportedUnlisted()))
                .setAcknowledged(header.getAcknowledged() + advance.getAcknowledged())
                .setDeadLettered(header.getDeadLettered() + advance.getDeadLettered());
    }

    private void digest(GroupRows group) {
        progress.digest.add(group.header.getGeneration());
        progress.digest.add(group.header.getVersion());
        progress.digest.add(group.floor());
        progress.digest.add(group.channels.size());
        progress.digest.add(group.losses.size());
        progress.digest.add(group.header.getLost());
    }
}
