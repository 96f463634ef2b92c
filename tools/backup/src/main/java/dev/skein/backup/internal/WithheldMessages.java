package dev.skein.backup.internal;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.LetterIds;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The messages of a source shard that stay removed although its gaps lack them: those of erased users, those that
 * {@link LateChanges} remove, and the edits and reactions of both. The heap holds a serial for each.
 */
final class WithheldMessages {

    private static final int GAPS_PER_RECORD_MAX = 4_096;

    private final ErasedUsers erased;
    private final LateChanges late;

    /**
     * The gaps cover the erasures that ended before this log time. Pruning keeps it, unlike an increment's time. It is
     * 0 if the file may lack the deletions of such an erasure.
     */
    private final long coveredMillis;

    private final RestoreLosses losses;

    /** The removals of the file after the settled one, if some may lie before the restored time. */
    private final RemovalTable undone;

    private final Map<String, NavigableSet<Long>> serials = new TreeMap<>();

    private final SetMultimap<String, String> descriptions = HashMultimap.create();

    WithheldMessages(
            RestorePlan.Shard plan, long untilMillis, ErasedUsers erased, LateChanges late, RestoreLosses losses) {
        this.erased = erased;
        this.late = late;
        this.coveredMillis = plan.removals()
                .filter(file -> !plan.mayLackErasures(file))
                .map(file -> file.record().getTimeMs())
                .orElse(0L);
        this.losses = losses;
        this.undone = plan.undoesRemovals() && plan.removalsMillis() < untilMillis
                ? RemovalTable.of(plan.last())
                : RemovalTable.NONE;
    }

    /**
     * Decides on a message that would otherwise be restored. Call it in log order.
     *
     * @param inGap whether it is restored despite a gap. An erasure did not find it, so no gap tells of that erasure
     */
    boolean withholds(MessageRun run, int ordinal, boolean inGap) throws InvalidProtocolBufferException {
        long covered = inGap ? 0 : coveredMillis;
        if (undone == RemovalTable.NONE && !late.removesMessages() && !erased.mayBeErased(run.getTimeMs(), covered)) {
            return false;
        }
        String channel = run.getChannel();
        long serial = run.getFirstSerial() + ordinal;
        MessageBody body = MessageBody.parseFrom(run.getBodies(ordinal));
        ErasedUsers applying = LetterIds.isLetter(run.getProducer()) ? erased.alsoIn(sourcesOfLetter(body)) : erased;
        boolean ofErasedUser =
                Authors.erasedWith(body).stream().anyMatch(user -> applying.isErased(user, run.getTimeMs(), covered));
        if (ofErasedUser
                || late.removes(channel, serial, body.getChange())
                || hasLostTarget(channel, body.getChange())) {
            losses.erased.add(channel, ofErasedUser ? 1 : 0);
            serials.computeIfAbsent(channel, name -> new TreeSet<>()).add(serial);
            return true;
        }
        if (!body.hasChange() && !late.isDeletedAfterwards(channel, serial)) {
            GapCause cause = undone.cause(run.getChannelBytes().toByteArray(), serial);
            losses.deletedAtUnknownTime.add(channel, cause == GapCause.GAP_CAUSE_DELETED ? 1 : 0);
            losses.trimmedAtUnknownTime.add(channel, cause == GapCause.GAP_CAUSE_RETENTION ? 1 : 0);
        }
        return false;
    }

    /** Call it for every message, also a removed one: an erasure below feature level 9 left the room its description. */
    void noteDescription(MessageRun run, int ordinal) throws InvalidProtocolBufferException {
        if (erased.mayBeErased(run.getTimeMs(), 0)) {
            MessageBody body = MessageBody.parseFrom(run.getBodies(ordinal));
            String description = body.getChange().getRoom().getDescription();
            if (!description.isEmpty()
                    && Authors.erasedWith(body).stream().anyMatch(user -> erased.isErased(user, run.getTimeMs(), 0))) {
                descriptions.put(run.getChannel(), description);
            }
        }
    }

    /** Whether an erased user gave a room this description. Call it after the last run. */
    boolean hasDescription(String channel, String description) {
        return descriptions.containsEntry(channel, description);
    }

    /** Passes on records that mark the withheld serials as assigned and deleted. */
    void forEachGap(Consumer<ChannelState> target) {
        serials.forEach((channel, withheld) -> {
            ChannelState.Builder state =
                    ChannelState.newBuilder().setChannel(channel).setLastSerial(withheld.last());
            for (long serial : withheld) {
                if (state.getGapsCount() == GAPS_PER_RECORD_MAX) {
                    target.accept(state.build());
                    state.clearGaps();
                }
                state.addGapsBuilder()
                        .setFirstSerial(serial)
                        .setLastSerial(serial)
                        .setCause(GapCause.GAP_CAUSE_DELETED);
            }
            target.accept(state.build());
        });
    }

    /** The namespaces of a dead letter's originals. An erasure in one of them has removed the letter too. */
    private static List<String> sourcesOfLetter(MessageBody letter) {
        // A restored letter can have any header, so no name is parsed.
        return LetterIds.lineage(letter).stream()
                .flatMap(lineage -> lineage.getOriginsList().stream())
                .map(origin -> origin.getChannel().split(":", 2)[0])
                .toList();
    }

    private boolean hasLostTarget(String channel, Change change) {
        return (ChangeKinds.isRevision(change.getKind()) || ChangeKinds.isReaction(change.getKind()))
                && serials.getOrDefault(channel, Collections.emptyNavigableSet())
                        .contains(change.getTarget());
    }
}
