package dev.skein.replication.shard;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelPattern;
import dev.skein.core.Limits;
import dev.skein.core.text.Printable;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.RoomRole;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.DoneSerials;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.PendingChannels;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.RememberedId;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.shard.consumer.ConsumerLimits;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.wire.ChannelKey;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Checks an {@link ImportBatch}, and turns it into an entry whose messages are read like published ones. */
public final class ImportEntries {

    /** Far above any real serial, and low enough that a skipped range takes few runs. */
    private static final long SERIAL_MAX = 1L << 40;

    /** Log time follows restored messages and never goes back, so a time far ahead would stay for good. */
    private static final long AHEAD_MILLIS_MAX = TimeUnit.MINUTES.toMillis(10);

    private ImportEntries() {}

    /** Why a leader must not propose a batch. Apply relies on this check. */
    public static Optional<Error> refusal(ImportBatch batch, long nowMillis) {
        long timeMax = nowMillis + AHEAD_MILLIS_MAX;
        try {
            within("batch bytes", batch.getSerializedSize(), 0, ShardReplica.IMPORT_BYTES_MAX);
            within("after", batch.getAfter(), 0, Long.MAX_VALUE);
            within("through", batch.getThrough(), batch.getAfter(), Long.MAX_VALUE);
            batch.getRunsList().forEach(run -> check(run, timeMax));
            batch.getIdsList().forEach(id -> check(id, timeMax));
            batch.getChannelsList().forEach(ImportEntries::check);
            if (batch.hasPending()) {
                check(batch.getPending());
            }
            within("serial floor", batch.getSummary().getSerialFloor(), 0, SERIAL_MAX);
            within("floor time", batch.getSummary().getFloorTimeMs(), 0, timeMax);
            return Optional.empty();
        } catch (ReplicationException invalid) {
            return Optional.of(invalid.error());
        }
    }

    /** The entry, without its time. It has none of the batch's unknown fields, at which apply would stop. */
    public static ShardEntry.Builder entry(ImportBatch batch) {
        ShardEntry.Builder entry = ShardEntry.newBuilder();
        ImportBatch.Builder places = ImportBatch.newBuilder()
                .setAfter(batch.getAfter())
                .setThrough(batch.getThrough())
                .addAllIds(batch.getIdsList())
                .addAllChannels(batch.getChannelsList())
                .setSummary(batch.getSummary())
                .setSupersede(batch.getSupersede());
        if (batch.hasPending()) {
            places.setPending(batch.getPending());
        }
        for (MessageRun run : batch.getRunsList()) {
            places.addRuns(MessageRun.newBuilder()
                    .setFirstSerial(run.getFirstSerial())
                    .setTimeMs(run.getTimeMs())
                    .build());
            entry.addSections(PublishSection.newBuilder()
                    .setProducer(run.getProducer())
                    .setFirstSequence(run.getFirstSequence())
                    .addChannels(SectionChannel.newBuilder()
                            .setChannel(run.getChannel())
                            .addAllMessages(run.getBodiesList()))
                    .build());
        }
        return entry.setRestore(places);
    }

    private static void check(MessageRun run, long timeMax) {
        channel(run.getChannel());
        within("first serial", run.getFirstSerial(), 1, SERIAL_MAX);
        within("message time", run.getTimeMs(), 0, timeMax);
        within("messages of a run", run.getBodiesCount(), 1, Integer.MAX_VALUE);
        if (!run.getProducer().isEmpty()) {
            within("producer bytes", run.getProducer().size(), Keys.PRODUCER_BYTES, Keys.PRODUCER_BYTES);
        }
        for (ByteString body : run.getBodiesList()) {
            within("body bytes", body.size(), 0, Limits.ENTRY_BYTES_MAX);
            if (!BodyShape.isValid(body)) {
                throw new ReplicationException(Refusals.malformed("body", body.size() + " bytes", "a MessageBody"));
            }
        }
    }

    private static void check(RememberedId id, long timeMax) {
        channel(id.getChannel());
        within("bytes of a message id", id.getId().size(), 1, Limits.ENTRY_BYTES_MAX);
        within("serial of a message id", id.getSerial(), 0, SERIAL_MAX);
        within("time of a message id", id.getTimeMs(), 0, timeMax);
    }

    private static void check(ChannelState state) {
        channel(state.getChannel());
        within("first serial", state.getFirstSerial(), 0, SERIAL_MAX);
        within("last serial", state.getLastSerial(), 0, SERIAL_MAX);
        within("trimmed time", state.getTrimmedTimeMs(), 0, Long.MAX_VALUE);
        state.getEpochsList().forEach(epoch -> within("shared serial", epoch.getSerial(), 0, SERIAL_MAX));
        within("description bytes", state.getRoom().getDescriptionBytes().size(), 0, Limits.ROOM_DESCRIPTION_BYTES_MAX);
        within("time of a room's activity", state.getRoom().getActivityMs(), 0, Long.MAX_VALUE);
        for (ParticipantRecord participant : state.getParticipantsList()) {
            within("bytes of a participant's name", participant.getUserBytes().size(), 1, Integer.MAX_VALUE);
            within("role", participant.getRoleValue(), 0, RoomRole.ROOM_ROLE_OWNER_VALUE);
            within("joined serial", participant.getJoinedSerial(), participant.getRoleValue() == 0 ? 0 : 1, SERIAL_MAX);
        }
        for (HistoryGap gap : state.getGapsList()) {
            within("first serial of a gap", gap.getFirstSerial(), 1, SERIAL_MAX);
            within("last serial of a gap", gap.getLastSerial(), gap.getFirstSerial(), SERIAL_MAX);
            switch (gap.getCause()) {
                case GAP_CAUSE_RETENTION, GAP_CAUSE_EXPIRED, GAP_CAUSE_DELETED, GAP_CAUSE_SUPERSEDED -> {}
                default ->
                    throw new ReplicationException(Refusals.malformed(
                            "cause of a gap", gap.getCauseValue(), "retention, expired, deleted or superseded"));
            }
        }
    }

    private static void check(PendingChannels pending) {
        try {
            var _ = ChannelPattern.parseInNamespace(pending.getPattern());
        } catch (IllegalArgumentException invalid) {
            throw new ReplicationException(Refusals.malformed(
                    "pattern", Printable.excerpt(pending.getPattern()), "channels of one namespace"));
        }
        pending.getChannelsList().forEach(ImportEntries::check);
    }

    private static void check(ChannelProgress row) {
        channel(row.getChannel());
        within("bytes of a channel's progress", row.getSerializedSize(), 0, ConsumerLimits.ROW_BYTES_MAX);
        long done = row.getDoneThrough();
        within("done through", done, 0, SERIAL_MAX);
        for (DoneSerials range : row.getDoneAheadList()) {
            within("first serial done ahead", range.getFirst(), done + 1, SERIAL_MAX);
            done = range.getLast();
            within("last serial done ahead", done, range.getFirst(), SERIAL_MAX);
        }
    }

    private static void channel(String name) {
        if (!SectionShape.validChannel(ChannelKey.of(name))) {
            throw new ReplicationException(Refusals.channel(name));
        }
    }

    private static void within(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new ReplicationException(Refusals.malformed(name, Long.toUnsignedString(value), min + " to " + max));
        }
    }
}
