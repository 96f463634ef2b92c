package dev.skein.replication.shard;

import com.google.common.primitives.UnsignedLongs;
import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.client.v1.ReceiptRun;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.Mutation;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.shard.change.ChangeApplier;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.ChannelTable;
import dev.skein.replication.shard.channel.RunBuilder;
import dev.skein.replication.shard.dedup.MessageIdWindow;
import dev.skein.replication.shard.dedup.PauseTable;
import dev.skein.replication.shard.dedup.ProducerTable;
import dev.skein.replication.shard.dedup.Publication;
import dev.skein.replication.shard.dedup.SequenceVerdict;
import dev.skein.replication.shard.read.TailSlice;
import dev.skein.replication.shard.room.RoomTable;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.Errors;
import dev.skein.wire.ReceiptRuns;
import dev.skein.wire.SectionView;
import dev.skein.wire.WireReader;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The rules of a publish, in this order: producer sequence, message ids, participants, condition, limits, serials. Whatever was seen before is answered
 * before the condition is looked at, so that a retried success is a success. Owned by the apply thread.
 */
record SectionApplier(
        Progress progress,
        ChannelTable channels,
        ProducerTable producers,
        MessageIdWindow ids,
        PauseTable pauses,
        ChangeApplier changes,
        RoomTable rooms,
        List<TailSlice> tails) {

    /**
     * Applies one section.
     *
     * @param ordinal of the section in its entry
     */
    PublishOutcome apply(SectionView section, int ordinal) {
        PublishOutcome outcome = decide(section, ordinal);
        digest(outcome);
        return outcome;
    }

    private PublishOutcome decide(SectionView section, int ordinal) {
        ChannelKey[] keys = SectionShape.channels(section);
        Optional<Error> malformed = SectionShape.malformed(section, keys);
        if (malformed.isPresent()) {
            return new PublishOutcome.Refused(malformed.get());
        }
        if (!progress.policy.getChanges() && rules().isChange(section)) {
            return new PublishOutcome.Refused(Refusals.changesPending());
        }
        if (!progress.hasParticipants() && rules().needsParticipants(section, progress.policy)) {
            return new PublishOutcome.Refused(Refusals.participantsOff(section.channel(0)));
        }
        if (section.byUser() && progress.epoch() == 0) {
            return new PublishOutcome.Refused(Refusals.changesPending());
        }
        int[] marks = SectionShape.marks(section, keys);
        for (int mark : marks) {
            progress.digest.add(mark);
        }
        if (section.producer().isEmpty()) {
            return outcome(List.of(), publish(section, keys, ordinal, 0));
        }
        if (rules().comparesIds(section)) {
            marks = SectionShape.idMarks(section, keys);
        }
        SequenceVerdict verdict =
                producers.check(section, marks, (message, mark) -> rules().isSameMessage(section, message, mark));
        if (verdict instanceof SequenceVerdict.Refuse refuse) {
            return new PublishOutcome.Refused(refuse.error());
        }
        if (verdict instanceof SequenceVerdict.Seen seen) {
            return Mutation.DEDUP_BY_CONNECTION.isOn()
                    ? outcome(List.of(), publish(section, keys, ordinal, 0))
                    : seen.outcome();
        }
        List<ReceiptRun> seen = ((SequenceVerdict.Fresh) verdict).seen();
        int from = ReceiptRuns.count(seen);
        long before = progress.shardSerial;
        Publication publication = publish(section, keys, ordinal, from);
        if (!(publication instanceof Publication.Postponed)) {
            producers.remember(
                    section, from, marks, publication, isLasting(section, publication, progress.shardSerial != before));
        }
        return outcome(seen, publication);
    }

    /** False for what a user can send without end and without adding to the room: its retry does no harm later. */
    private boolean isLasting(SectionView section, Publication publication, boolean stored) {
        boolean ofUser = section.owner() != 0 || section.compareIds();
        if (!ofUser || !progress.hasLevel(FeatureLevel.SAFE_DEFAULTS)) {
            return true;
        }
        return rules().isChange(section)
                ? stored
                        && !ChangeKinds.isMarker(
                                MessageFields.decode(section.message(0)).getChange())
                : publication instanceof Publication.Taken;
    }

    /** Publishes the messages from {@code from} on. */
    private Publication publish(SectionView section, ChannelKey[] keys, int ordinal, int from) {
        Publication ofRoom = progress.hasParticipants() ? rooms.check(section) : null;
        if (ofRoom != null && !isRepeat(section, keys, from)) {
            if (ofRoom instanceof Publication.Taken) {
                rememberId(section, keys[0]);
            }
            return ofRoom;
        }
        Optional<Error> denial = denial(section, keys, from);
        if (denial.isPresent()) {
            return new Publication.Denied(denial.get());
        }
        if (progress.policy.getChanges()
                && rules().isChange(section)
                && known(section, keys, 0) == 0
                && !RoomTable.isRoomChange(section)) {
            Publication settled = changes.check(keys[0], section);
            boolean clearsUnread = settled instanceof Publication.Taken
                    && progress.hasParticipants()
                    && rooms.clearsUnread(section)
                    && !changes.movesMarkerBack(keys[0], section.message(0));
            if (settled != null && !clearsUnread) {
                return settled;
            }
        }
        if (progress.policy.getChanges()
                && progress.hasLevel(FeatureLevel.SAFE_DEFAULTS)
                && !rules().isChange(section)) {
            Publication refusal = changes.checkThreading(
                    keys[0],
                    section,
                    IntStream.range(from, section.messages())
                            .filter(i -> !isKnown(section, keys, i, section.reader())));
            if (refusal != null) {
                return refusal;
            }
        }
        if (reusesIdForDeletion(section, keys)) {
            return new Publication.Postponed(Refusals.malformed(
                    "message id", "that of an earlier publish", "a new one for the deletion of another message"));
        }
        Optional<Error> overLimit = limit(section, keys, from);
        if (overLimit.isPresent()) {
            return new Publication.Postponed(overLimit.get());
        }

        ReceiptRuns receipts = new ReceiptRuns(progress.epoch());
        if (section.ephemeral()) {
            pass(section, from, receipts);
        } else {
            ChannelHead[] heads = channels.heads(keys);
            Storing storing = new Storing(section, ordinal, receipts);
            for (int part = 0; part < heads.length; part++) {
                storing.store(keys[part], heads[part], Math.max(from, section.first(part)), section.first(part + 1));
            }
        }
        return new Publication.Taken(receipts.build());
    }

    /** A room change without effect is not stored, but its retry must not take effect later. */
    private void rememberId(SectionView section, ChannelKey channel) {
        WireReader reader = section.reader();
        ByteString id = ids.idOf(section, 0, reader);
        if (!id.isEmpty()) {
            ids.remember(channel, ids.storedId(section, 0, id, reader), channels.lastSerial(section.channel(0)));
        }
    }

    /** The retry of a deletion finds its target gone. Any other duplicate would report a deletion that never happened. */
    private boolean reusesIdForDeletion(SectionView section, ChannelKey[] keys) {
        return progress.policy.getChanges()
                && progress.hasLevel(FeatureLevel.SAFE_DEFAULTS)
                && rules().isChange(section)
                && changes.wouldDelete(keys[0], section)
                && known(section, keys, 0) != 0;
    }

    /** A section that has only duplicates is never limited. */
    private Optional<Error> limit(SectionView section, ChannelKey[] keys, int from) {
        long roomPauseMillis = progress.hasParticipants() ? rooms.slowModeMillis(section) : 0;
        if ((roomPauseMillis == 0 && !rules().isLimited(section)) || isRepeat(section, keys, from)) {
            return Optional.empty();
        }
        if (section.onlyRetry()) {
            return Optional.of(Refusals.noRetry());
        }
        if (roomPauseMillis != 0 && section.messages() > 1) {
            return Optional.of(Errors.of(
                    Reason.REASON_BATCH_TOO_LARGE,
                    Checks.text("messages", section.messages(), "at most 1 in slow mode")));
        }
        return progress.hasParticipants() && rooms.isOfModerator(section)
                ? Optional.empty()
                : pauses.start(section, UnsignedLongs.max(section.pauseMillis(), roomPauseMillis));
    }

    private boolean isRepeat(SectionView section, ChannelKey[] keys, int from) {
        return !section.ephemeral() && known(section, keys, from) == section.messages() - from;
    }

    private SectionRules rules() {
        return SectionRules.at(progress);
    }

    /** Only a section of one channel can be denied: see {@link SectionShape}. */
    private Optional<Error> denial(SectionView section, ChannelKey[] keys, int from) {
        boolean atomic = section.atomic() && !section.ephemeral();
        if (!atomic && !section.hasExpectedLastSerial()) {
            return Optional.empty();
        }
        String channel = section.channel(0);
        int count = section.messages() - from;
        int known = section.ephemeral() ? 0 : known(section, keys, from);
        if (known == count) {
            return Optional.empty();
        }
        if (atomic && (known > 0 || hasRepeats(section, from))) {
            return Optional.of(Refusals.messageIds(Math.max(known, 1), count));
        }
        long last = channels.lastSerial(channel);
        boolean isNew =
                section.expectedLastSerial() == 0 && !channels.head(channel).exists();
        boolean holds = section.expectedLastSerial() == last || isNew || Mutation.CONDITION_AT_PROPOSE.isOn();
        return section.hasExpectedLastSerial() && !holds
                ? Optional.of(Refusals.condition(section.expectedLastSerial(), last))
                : Optional.empty();
    }

    private void pass(SectionView section, int from, ReceiptRuns receipts) {
        String channel = section.channel(0);
        long serial = channels.lastSerial(channel);
        for (int i = from; i < section.messages(); i++) {
            receipts.add(serial, 0, progress.logTime, false);
        }
        tails.add(new TailSlice(
                section.channelKey(0), section, from, section.messages() - from, serial, 0, progress.logTime));
    }

    private int known(SectionView section, ChannelKey[] keys, int from) {
        int known = 0;
        WireReader reader = section.reader();
        for (int i = from; i < section.messages(); i++) {
            known += isKnown(section, keys, i, reader) ? 1 : 0;
        }
        return known;
    }

    private boolean isKnown(SectionView section, ChannelKey[] keys, int ordinal, WireReader reader) {
        ByteString id = ids.idOf(section, ordinal, reader);
        return ids.find(keys[section.partOf(ordinal)], id, ids.storedId(section, ordinal, id, reader)) != null;
    }

    private static boolean hasRepeats(SectionView section, int from) {
        Set<ByteString> distinct = new HashSet<>();
        for (int i = from; i < section.messages(); i++) {
            ByteString id = MessageFields.of(section.message(i)).messageId();
            if (!id.isEmpty() && !distinct.add(id)) {
                return true;
            }
        }
        return false;
    }

    private PublishOutcome outcome(List<ReceiptRun> seen, Publication publication) {
        if (publication instanceof Publication.Denied denied) {
            return new PublishOutcome.Refused(denied.error());
        }
        if (publication instanceof Publication.Postponed postponed) {
            return new PublishOutcome.Refused(postponed.error());
        }
        List<ReceiptRun> taken = ((Publication.Taken) publication).runs();
        if (seen.isEmpty()) {
            return new PublishOutcome.Accepted(taken);
        }
        ReceiptRuns all = new ReceiptRuns(progress.epoch());
        all.addAll(seen);
        all.addAll(taken);
        return new PublishOutcome.Accepted(all.build());
    }

    private void digest(PublishOutcome outcome) {
        if (outcome instanceof PublishOutcome.Refused refused) {
            progress.digest.add(refused.error().getReason().getNumber());
            return;
        }
        for (ReceiptRun run : ((PublishOutcome.Accepted) outcome).runs()) {
            progress.digest.add(run.getShardSerial());
            progress.digest.add(run.getTimeMs() << 1 | (run.getDuplicate() ? 1 : 0));
            for (int i = 0; i < run.getSerialsCount(); i++) {
                progress.digest.add(run.getSerials(i));
            }
        }
    }

    /** A section whose messages are being stored. */
    private final class Storing {

        private final SectionView section;
        private final int ordinal;
        private final ReceiptRuns receipts;
        private final WireReader reader;

        Storing(SectionView section, int ordinal, ReceiptRuns receipts) {
            this.section = section;
            this.ordinal = ordinal;
            this.receipts = receipts;
            this.reader = section.reader();
        }

        /** Neighbouring messages of one channel: each gets the original's receipt, or the next serial. */
        void store(ChannelKey channel, ChannelHead head, int from, int to) {
            int fresh = from;
            RunBuilder run = null;
            for (int i = from; i < to; i++) {
                ByteString id = ids.idOf(section, i, reader);
                ByteString storedId = ids.storedId(section, i, id, reader);
                Receipt original = ids.find(channel, id, storedId);
                if (original != null) {
                    tell(channel, head, fresh, i);
                    fresh = i + 1;
                    receipts.add(original.getSerial(), original.getShardSerial(), original.getTimeMs(), true);
                } else {
                    run = run == null ? channels.run(head) : run;
                    channels.append(run, ordinal, i, section.messageBytes(i));
                    receipts.add(head.lastSerial, progress.shardSerial, progress.logTime, false);
                    if (!id.isEmpty()) {
                        ids.remember(channel, storedId, head.lastSerial);
                    }
                }
            }
            tell(channel, head, fresh, to);
        }

        /** Neighbouring messages have just got the channel's last serials. */
        private void tell(ChannelKey channel, ChannelHead head, int from, int to) {
            int count = to - from;
            if (count > 0) {
                long serial = head.lastSerial - count + 1;
                long shardSerial = progress.shardSerial - count + 1;
                tails.add(new TailSlice(channel, section, from, count, serial, shardSerial, progress.logTime));
            }
        }
    }
}
