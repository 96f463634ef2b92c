package dev.skein.backup.internal;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.MessageRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The messages of a source shard that were their key's latest at the restored time, and were superseded later. Their
 * successors are left out, so they are restored despite their gaps. The heap holds an entry for each.
 *
 * <p>A deletion leaves no trace on a superseded message. So a value stays removed if a message that may have been its
 * successor was deleted: deleting an edited message must not bring its earlier text back.
 */
final class EarlierValues {

    private static final int GAPS_PER_RECORD_MAX = 4_096;

    private record Key(String channel, String key) {}

    private final Map<String, NavigableSet<Long>> serials = new HashMap<>();

    /**
     * @param settled the table of the plan's settled file, if it has one
     * @param removals the table of the plan's removals
     */
    EarlierValues(
            RestorePlan.Shard plan,
            Supplier<RemovalTable> settled,
            RemovalTable removals,
            long untilMillis,
            Shortfall withheld) {
        if (plan.hasLaterRemovals() && removals.hasSuperseded()) {
            find(plan, settled.get(), removals, untilMillis).forEach((key, serial) -> keep(key.channel, serial));
            withholdDeleted(plan.removals().orElseThrow(), plan.settled(), withheld);
        }
    }

    /** For a namespace that compacts its rooms. It reads all files once more. */
    void addMarkers(RestorePlan.Shard plan, RemovalTable removals, long untilMillis) {
        EarlierMarkers markers = new EarlierMarkers(removals, untilMillis, this::keep);
        ShardFile.forEachRun(plan.files(), markers::add);
    }

    private void keep(String channel, long serial) {
        serials.computeIfAbsent(channel, name -> new TreeSet<>()).add(serial);
    }

    boolean contains(String channel, long serial) {
        return of(channel).contains(serial);
    }

    /** Passes on a channel's record without the removal of these values. */
    void exempt(ChannelState channel, Consumer<ChannelState> target) {
        NavigableSet<Long> kept = of(channel.getChannel());
        if (kept.isEmpty()) {
            target.accept(channel);
            return;
        }
        ChannelState.Builder state = channel.toBuilder().clearGaps();
        if (kept.first() < channel.getFirstSerial()) {
            state.setFirstSerial(kept.first()).clearTrimmedTimeMs();
        }
        for (HistoryGap gap : channel.getGapsList()) {
            for (HistoryGap part : without(gap, kept)) {
                if (state.addGaps(part).getGapsCount() == GAPS_PER_RECORD_MAX) {
                    target.accept(state.build());
                    state.clear().setChannel(channel.getChannel());
                }
            }
        }
        target.accept(state.build());
    }

    private static List<HistoryGap> without(HistoryGap gap, NavigableSet<Long> kept) {
        List<HistoryGap> parts = new ArrayList<>();
        long first = gap.getFirstSerial();
        for (long serial : kept.subSet(first, true, gap.getLastSerial(), true)) {
            if (first < serial) {
                parts.add(gap.toBuilder()
                        .setFirstSerial(first)
                        .setLastSerial(serial - 1)
                        .build());
            }
            first = serial + 1;
        }
        if (first <= gap.getLastSerial()) {
            parts.add(gap.toBuilder().setFirstSerial(first).build());
        }
        return parts;
    }

    private NavigableSet<Long> of(String channel) {
        return serials.getOrDefault(channel, Collections.emptyNavigableSet());
    }

    private static Map<Key, Long> find(
            RestorePlan.Shard plan, RemovalTable settled, RemovalTable removals, long untilMillis) {
        Map<Key, Long> values = new HashMap<>();
        int settledFiles = plan.settledFiles();
        BiConsumer<List<ShardFile>, RemovalTable> read = (files, before) -> ShardFile.forEachRun(files, run -> {
            if (run.getTimeMs() <= untilMillis) {
                update(values, run, before, removals);
            }
        });
        read.accept(plan.files().subList(0, settledFiles), settled);
        read.accept(plan.files().stream().skip(settledFiles).limit(1).toList(), RemovalTable.NONE);
        return values;
    }

    private static void update(Map<Key, Long> values, MessageRun run, RemovalTable before, RemovalTable after)
            throws InvalidProtocolBufferException {
        byte[] channel = run.getChannelBytes().toByteArray();
        for (int i = 0; i < run.getBodiesCount(); i++) {
            long serial = run.getFirstSerial() + i;
            Key key = new Key(
                    run.getChannel(), MessageBody.parseFrom(run.getBodies(i)).getKey());
            if (after.cause(channel, serial) == GapCause.GAP_CAUSE_SUPERSEDED
                    && before.cause(channel, serial) == null) {
                values.put(key, serial);
            } else {
                values.remove(key);
            }
        }
    }

    private void withholdDeleted(ShardFile removals, Optional<ShardFile> settled, Shortfall withheld) {
        try (ChannelCursor before = new ChannelCursor(settled)) {
            removals.forEachChannel(channel -> {
                NavigableSet<Long> kept = of(channel.getChannel());
                for (HistoryGap gap : channel.getGapsList()) {
                    if (!kept.isEmpty()
                            && gap.getCause() == GapCause.GAP_CAUSE_DELETED
                            && gap.getLastSerial() > before.lastSerial(channel.getChannelBytes())) {
                        Set<Long> earlier = kept.headSet(gap.getLastSerial(), false);
                        withheld.add(channel.getChannel(), earlier.size());
                        earlier.clear();
                    }
                }
            });
        }
    }
}
