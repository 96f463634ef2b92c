package dev.skein.client.internal.core;

import com.google.protobuf.ByteString;
import dev.skein.client.Change;
import dev.skein.client.Gap;
import dev.skein.client.GapCause;
import dev.skein.client.PatternGap;
import dev.skein.client.Payload;
import dev.skein.client.Position;
import dev.skein.client.StartPoint;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.GroupGap;
import dev.skein.proto.client.v1.Start;
import dev.skein.wire.ChangeKinds;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/** Translates values between the API and the wire. */
public final class Wire {

    private Wire() {}

    public static GapCause gapCause(dev.skein.proto.client.v1.GapCause cause) {
        return switch (cause) {
            case GAP_CAUSE_RETENTION -> GapCause.RETENTION;
            case GAP_CAUSE_EXPIRED -> GapCause.EXPIRED;
            case GAP_CAUSE_NEW_EPOCH -> GapCause.NEW_EPOCH;
            case GAP_CAUSE_DELETED -> GapCause.DELETED;
            case GAP_CAUSE_SUPERSEDED -> GapCause.SUPERSEDED;
            case GAP_CAUSE_SKIPPED -> GapCause.SKIPPED;
            case GAP_CAUSE_BEFORE_JOIN -> GapCause.BEFORE_JOIN;
            default -> GapCause.UNKNOWN;
        };
    }

    public static PatternGap gap(int shard, String channel, long epoch, dev.skein.proto.client.v1.PatternGap gap) {
        GapCause cause = gapCause(gap.getCause());
        Gap range = new Gap(channel, epoch, gap.getFirstSerial(), gap.getLastSerial(), cause);
        return new PatternGap(
                shard, cause, gap.getMessages(), channel.isEmpty() ? Optional.empty() : Optional.of(range));
    }

    public static PatternGap gap(String channel, long epoch, GroupGap gap) {
        GapCause cause = gapCause(gap.getCause());
        if (channel.isEmpty()) {
            return new PatternGap(gap.getShard(), cause, 0, Optional.empty());
        }
        Gap range = new Gap(channel, epoch, gap.getFirstSerial(), gap.getLastSerial(), cause);
        return new PatternGap(gap.getShard(), cause, range.lastSerial() - range.firstSerial() + 1, Optional.of(range));
    }

    static Start start(StartPoint point) {
        Start.Builder start = Start.newBuilder();
        if (point instanceof StartPoint.After after) {
            start.setPosition(position(after.position()));
        } else if (point instanceof StartPoint.AtSerial at) {
            start.setSerial(at.serial());
        } else if (point instanceof StartPoint.Last last) {
            start.setLast(last.messages());
        } else if (point instanceof StartPoint.Since since) {
            start.setSinceMs(since.time().toEpochMilli());
        } else if (point instanceof StartPoint.Resume resume) {
            start.setResumeToken(ByteString.copyFrom(resume.token().toByteArray()));
        } else {
            start.setLatest(true);
        }
        return start.build();
    }

    static dev.skein.proto.client.v1.Position position(Position position) {
        return dev.skein.proto.client.v1.Position.newBuilder()
                .setEpoch(position.epoch())
                .setSerial(position.serial())
                .build();
    }

    public static Position position(dev.skein.proto.client.v1.Position position) {
        return new Position(position.getEpoch(), position.getSerial());
    }

    public static Payload payload(ByteString bytes) {
        return Payload.of(bytes.asReadOnlyByteBuffer());
    }

    static dev.skein.proto.client.v1.Change change(Change change) {
        var wire = dev.skein.proto.client.v1.Change.newBuilder();
        change.room().map(RoomWire::change).ifPresent(wire::setRoom);
        return wire.setKind(ChangeKinds.parse(change.kind().name().toLowerCase(Locale.ROOT))
                        .orElse(ChangeKind.CHANGE_KIND_UNSPECIFIED))
                .setTarget(change.target())
                .setReaction(change.reaction())
                .setExpectedVersion(change.expectedVersion())
                .setModerator(change.moderator())
                .setEpoch(change.epoch())
                .build();
    }

    static Change change(dev.skein.proto.client.v1.Change change) {
        return new Change(
                Change.Kind.valueOf(ChangeKinds.word(change.getKind()).toUpperCase(Locale.ROOT)),
                change.getTarget(),
                change.getReaction(),
                change.getExpectedVersion(),
                change.getModerator(),
                change.getEpoch(),
                change.hasRoom() ? Optional.of(RoomWire.change(change.getRoom())) : Optional.empty());
    }

    /** A serial that the wire gives as 0 if there is none. */
    public static OptionalLong unlessZero(long serial) {
        return serial == 0 ? OptionalLong.empty() : OptionalLong.of(serial);
    }
}
