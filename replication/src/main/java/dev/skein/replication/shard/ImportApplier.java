package dev.skein.replication.shard;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.proto.replication.v1.RememberedId;
import dev.skein.proto.replication.v1.ShardSummary;
import dev.skein.replication.TailMessage;
import dev.skein.replication.shard.change.ChangeIndex;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.ChannelTable;
import dev.skein.replication.shard.channel.Deletions;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.RemovalCause;
import dev.skein.replication.shard.channel.RestoredRuns;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.Slice;
import dev.skein.replication.shard.consumer.ConsumerTable;
import dev.skein.replication.shard.dedup.MessageIdWindow;
import dev.skein.replication.shard.read.EntryLayout;
import dev.skein.replication.shard.read.EntryView;
import dev.skein.replication.shard.room.RoomTable;
import dev.skein.replication.shard.row.ErasureJournal;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.wire.SectionView;
import dev.skein.wire.WireReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The rules of a restore: batches take effect once and in order, and only until the shard's first publish. Retention by
 * count and bytes is not enforced on them, and by key only on request, because the backup says what was left. Owned by
 * the apply thread.
 */
record ImportApplier(
        Progress progress,
        ChannelTable channels,
        RestoredRuns runs,
        Deletions deletions,
        MessageIdWindow ids,
        ErasureJournal journal,
        ConsumerTable consumers,
        ChangeIndex changes,
        RoomTable rooms) {

    CommandOutcome apply(ImportBatch batch, EntryView entry) throws InvalidProtocolBufferException {
        boolean fresh = batch.getThrough() > progress.importedThrough;
        Optional<Error> refusal = fresh ? refusal(batch) : Optional.empty();
        int unused = entry.sections();
        if (fresh && refusal.isEmpty()) {
            List<Keyed> keyed = new ArrayList<>();
            unused = addMessages(batch, entry, keyed);
            batch.getIdsList().forEach(this::restore);
            batch.getChannelsList()
                    .forEach(state -> runs.extend(state.getChannel(), lastSerial(state), state.getTrimmedTimeMs()));
            runs.endEntry();
            if (batch.getSupersede()) {
                keyed.forEach(
                        each -> deletions.supersede(each.channel(), each.key(), each.serial(), RemovalCause.RESTORED));
            } else {
                keyed.forEach(each -> deletions.restoreKey(each.channel(), each.key(), each.serial()));
            }
            batch.getChannelsList().forEach(this::finish);
            adopt(batch.getSummary());
            progress.importedThrough = batch.getThrough();
            progress.importedSerial = progress.shardSerial;
        }
        if (batch.hasPending() && refusal.isEmpty()) {
            refusal = refusal(batch).or(() -> consumers.restore(batch.getPending(), channels::head));
        }
        if (unused > 0) {
            journal.entry(progress.index);
        }
        progress.digest.add(progress.importedThrough);
        return refusal.<CommandOutcome>map(CommandOutcome.Refused::new)
                .orElse(new CommandOutcome.Imported(progress.importedThrough));
    }

    /** A retry gets the id's serial in its receipt, so the channel must not assign that serial again. */
    private void restore(RememberedId id) {
        ids.restore(id);
        if (channels.head(id.getChannel()).exists()) {
            runs.extend(id.getChannel(), id.getSerial(), 0);
        }
    }

    /** A room is restored even if none of its messages is, and its creation had a serial. */
    private static long lastSerial(ChannelState state) {
        return Math.max(state.getLastSerial(), state.hasRoom() ? 1 : 0);
    }

    private Optional<Error> refusal(ImportBatch batch) {
        if (progress.shardSerial != progress.importedSerial) {
            long published = progress.shardSerial - progress.importedSerial;
            return Optional.of(
                    Refusals.malformed("messages published to the shard", published, "none before an import"));
        }
        return batch.getAfter() > progress.importedThrough
                ? Optional.of(Refusals.gap(batch.getAfter(), progress.importedThrough))
                : Optional.empty();
    }

    /** Returns how many sections hold messages that the shard already had. */
    private int addMessages(ImportBatch batch, EntryView entry, List<Keyed> keyed)
            throws InvalidProtocolBufferException {
        int repeated = 0;
        Draft draft = new Draft("", 0, 0);
        EntryLayout layout = new EntryLayout(entry);
        for (int i = 0; i < batch.getRunsCount(); i++) {
            MessageRun place = batch.getRuns(i);
            SectionView section = entry.section(i);
            layout.add(section);
            String channel = section.channel(0);
            if (!draft.isContinuedBy(channel, place)) {
                add(draft);
                long first = Math.max(place.getFirstSerial(), channels.head(channel).lastSerial + 1);
                draft = new Draft(channel, first, place.getTimeMs());
            }
            int from = (int) Math.min(section.messages(), draft.nextSerial() - place.getFirstSerial());
            repeated += from > 0 ? 1 : 0;
            if (from < section.messages()) {
                Slice slice = new Slice(i, from, section.messages() - from, progress.shardSerial + 1);
                take(draft, section, slice.at(layout.locate(slice)), keyed);
            }
        }
        add(draft);
        return repeated;
    }

    private void take(Draft draft, SectionView section, Slice slice, List<Keyed> keyed) {
        progress.advanceTime(draft.timeMillis);
        draft.slices.add(slice);
        boolean latestPerKey = progress.policy.getRetention().getLatestPerKey();
        WireReader reader = section.reader();
        CRC32C crc = new CRC32C();
        for (int i = slice.ordinal(); i < section.messages(); i++) {
            long serial = draft.nextSerial();
            draft.count++;
            draft.bytes += section.messageBytes(i);
            progress.shardSerial++;
            section.checksum(i, crc);
            long ttlMillis = MessageFields.ttlMillis(section, i, reader);
            journal.expires(TailMessage.expiry(draft.timeMillis, ttlMillis));
            runs.describe(draft.count - 1, section.messageBytes(i), ttlMillis);
            if (progress.policy.getChanges()) {
                runs.label(
                        Label.of(section.channelKey(0), section, MessageFields.decode(section.message(i)), progress));
            }
            ByteString id = ids.covers(draft.timeMillis) ? ids.idOf(section, i, reader) : ByteString.EMPTY;
            if (!id.isEmpty()) {
                ids.remember(
                        section.channelKey(0),
                        ids.storedId(section, i, id, reader),
                        serial,
                        progress.shardSerial,
                        draft.timeMillis);
            }
            ByteString key = latestPerKey ? MessageFields.key(section, i, reader) : ByteString.EMPTY;
            if (!key.isEmpty()) {
                keyed.add(new Keyed(draft.channel, key, serial));
            }
        }
        progress.digest.add(crc.getValue());
    }

    private void add(Draft draft) {
        if (draft.count > 0) {
            Run run = runs.add(
                    draft.channel,
                    new Run(
                            draft.firstSerial,
                            progress.index,
                            draft.timeMillis,
                            draft.count,
                            draft.bytes,
                            draft.slices));
            changes.add(channels.head(draft.channel), run, run.firstSerial(), run.lastSerial());
        }
    }

    private void finish(ChannelState state) {
        String channel = state.getChannel();
        ChannelHead head = channels.head(channel);
        if (!head.exists()) {
            return;
        }
        hide(
                channel,
                Gaps.of(1, Math.max(0, state.getFirstSerial() - 1), GapCause.GAP_CAUSE_RETENTION),
                head.lastSerial);
        state.getGapsList().forEach(gap -> hide(channel, gap, head.lastSerial));
        if (progress.hasParticipants()) {
            rooms.restore(state, head.lastSerial, runs.newestMillis(head));
        }
        if (state.getEpochsCount() > 0) {
            runs.descend(channel, state.getEpochsList());
        }
    }

    private void hide(String channel, HistoryGap gap, long lastSerial) {
        long last = Math.min(gap.getLastSerial(), lastSerial);
        if (gap.getFirstSerial() <= last) {
            deletions.hide(channel, Gaps.of(gap.getFirstSerial(), last, gap.getCause()), RemovalCause.RESTORED);
        }
    }

    private void adopt(ShardSummary summary) {
        summary.getEpochsList().forEach(progress::descendFrom);
        progress.serialFloor = Math.max(progress.serialFloor, summary.getSerialFloor());
        progress.floorTime = Math.max(progress.floorTime, summary.getFloorTimeMs());
        progress.digest.add(progress.serialFloor);
    }

    private record Keyed(String channel, ByteString key, long serial) {}

    /** Adjacent sections of one channel and time. They become one run, as they were in the source. */
    private static final class Draft {
        final String channel;
        final long firstSerial;
        final long timeMillis;
        final List<Slice> slices = new ArrayList<>();
        int count;
        long bytes;

        Draft(String channel, long firstSerial, long timeMillis) {
            this.channel = channel;
            this.firstSerial = firstSerial;
            this.timeMillis = timeMillis;
        }

        long nextSerial() {
            return firstSerial + count;
        }

        boolean isContinuedBy(String name, MessageRun place) {
            return place.getFirstSerial() == nextSerial() && place.getTimeMs() == timeMillis && name.equals(channel);
        }
    }
}
