package dev.skein.backup.internal;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeRangeSet;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.MessageRun;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The messages that a forced recovery kept while it lost others, and that were removed before the full copy after it.
 * Only the old epoch's files have them. A restore to a time between the recovery and that copy needs both.
 *
 * @param files the old epoch's full copy and the files that continue it
 * @param old what the last of them had removed, and as {@code NEW_EPOCH} what the recovery lost
 * @param later what the new epoch's full copy has removed
 * @param revived by channel, the values that the old epoch had superseded only by lost messages
 * @param lostAndRemoved the lost messages that may have superseded further values
 */
record KeptMessages(
        List<ShardFile> files,
        RemovalTable old,
        RemovalTable later,
        SetMultimap<String, Long> revived,
        Shortfall lostAndRemoved) {

    private record Key(String channel, String key) {}

    static KeptMessages of(List<ShardFile> files, EpochChange change) {
        files.forEach(ShardFile::checkBlocks);
        RemovalTable old = RemovalTable.of(change::forEachKept);
        return new KeptMessages(
                files,
                old,
                RemovalTable.of(change.after()::forEachChannel),
                old.hasSuperseded() ? revived(files, old, change) : ImmutableSetMultimap.of(),
                change.lostAndRemoved());
    }

    /** The last kept value of each key that has a lost one. The heap holds those keys. */
    private static SetMultimap<String, Long> revived(List<ShardFile> files, RemovalTable old, EpochChange change) {
        Map<Key, Long> lastKept = new HashMap<>();
        forEachKey(files, old, true, (key, serial) -> lastKept.put(key, 0L));
        forEachKey(files, old, false, lastKept::replace);
        SetMultimap<String, Long> revived = HashMultimap.create();
        lastKept.forEach((key, serial) -> revived.put(key.channel, serial));
        // As for EarlierValues: a deleted message that no increment copied may have replaced the value.
        Map<String, RangeSet<Long>> uncopied = new HashMap<>();
        change.forEachKept(channel -> channel.getGapsList().stream()
                .filter(gap ->
                        gap.getCause() == GapCause.GAP_CAUSE_DELETED && revived.containsKey(channel.getChannel()))
                .forEach(gap -> uncopied.computeIfAbsent(channel.getChannel(), name -> TreeRangeSet.create())
                        .add(Range.closedOpen(gap.getFirstSerial(), gap.getLastSerial() + 1))));
        ShardFile.forEachRun(
                uncopied.isEmpty() ? List.of() : files,
                run -> uncopied.getOrDefault(run.getChannel(), TreeRangeSet.create())
                        .remove(Range.closedOpen(run.getFirstSerial(), run.getFirstSerial() + run.getBodiesCount())));
        uncopied.forEach((channel, deleted) ->
                revived.get(channel).removeIf(serial -> deleted.intersects(Range.greaterThan(serial))));
        return revived;
    }

    private static void forEachKey(
            List<ShardFile> files, RemovalTable old, boolean lost, BiConsumer<Key, Long> target) {
        ShardFile.forEachRun(files, run -> {
            byte[] channel = run.getChannelBytes().toByteArray();
            for (int i = 0; i < run.getBodiesCount(); i++) {
                long serial = run.getFirstSerial() + i;
                if ((old.cause(channel, serial) == GapCause.GAP_CAUSE_NEW_EPOCH) == lost) {
                    target.accept(
                            new Key(
                                    run.getChannel(),
                                    MessageBody.parseFrom(run.getBodies(i)).getKey()),
                            serial);
                }
            }
        });
    }

    void noteUnknownValues(Consumer<String> note) {
        lostAndRemoved
                .note("may lack values of keys that a forced recovery brought back, because the lost messages that"
                        + " may have replaced them had been deleted or trimmed")
                .forEach(note);
    }

    ShardFile last() {
        return files.getLast();
    }

    boolean isLost(String channel, long serial) {
        return old.cause(channel.getBytes(StandardCharsets.UTF_8), serial) == GapCause.GAP_CAUSE_NEW_EPOCH;
    }

    void forEachRun(ShardFile.RunConsumer target) {
        Filter filter = new Filter(this);
        ShardFile.forEachRun(files, run -> {
            for (MessageRun part : filter.apply(run)) {
                target.accept(part);
            }
        });
    }

    /** Takes the runs of the files in log order, and returns the parts of each that are such messages. */
    static final class Filter implements Function<MessageRun, List<MessageRun>> {

        private final KeptMessages kept;

        /** A recovery keeps a prefix of the log, so everything after a lost message is lost. */
        private boolean lost;

        Filter(KeptMessages kept) {
            this.kept = kept;
        }

        @Override
        public List<MessageRun> apply(MessageRun run) {
            byte[] channel = run.getChannelBytes().toByteArray();
            List<MessageRun> parts = new ArrayList<>();
            RunSlices.filter(run, serial -> includes(run.getChannel(), channel, serial), parts::add);
            return parts;
        }

        private boolean includes(String name, byte[] channel, long serial) {
            GapCause before = kept.old.cause(channel, serial);
            lost |= before == GapCause.GAP_CAUSE_NEW_EPOCH;
            boolean live = before == null
                    || (before == GapCause.GAP_CAUSE_SUPERSEDED && kept.revived.containsEntry(name, serial));
            return !lost && live && kept.later.cause(channel, serial) != null;
        }
    }
}
