package dev.skein.replication.shard;

import com.google.common.primitives.UnsignedLongs;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Lineage;
import dev.skein.replication.shard.channel.ReadableMessages;
import dev.skein.replication.shard.channel.RunCursor;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Checks a {@link Removal} and resolves its range. Apply and the preview decide by the same rules. */
final class RemovalRules {

    private static final int REQUEST_ID_BYTES_MAX = 64;

    private RemovalRules() {}

    static Optional<Error> refusal(Removal removal, StoreReader state, Progress progress, ChannelHead head) {
        if (!SectionShape.validChannel(ChannelKey.of(removal.getChannel()))) {
            return Optional.of(Refusals.channel(removal.getChannel()));
        }
        if (removal.getFirstSerial() < 1) {
            return Optional.of(
                    Refusals.malformed("first serial", Long.toUnsignedString(removal.getFirstSerial()), "1 to 2^63-1"));
        }
        if (removal.getRequestId().size() > REQUEST_ID_BYTES_MAX) {
            return Optional.of(Refusals.malformed(
                    "request id", removal.getRequestId().size() + " bytes", "at most " + REQUEST_ID_BYTES_MAX));
        }
        long labelled = UnsignedLongs.min(removal.getLastSerial(), head.lastSerial)
                - Math.max(removal.getFirstSerial(), head.firstLabelled())
                + 1;
        if (removal.getFirstSerial() > head.firstReadable() && labelled > Limits.DELETED_RANGE_MAX) {
            return Optional.of(Refusals.malformed(
                    "serials",
                    labelled,
                    "at most " + Limits.DELETED_RANGE_MAX + " at once in a namespace with changes, or a purge"));
        }
        if (removal.getEpoch() != 0
                && removal.getEpoch() != progress.epoch()
                && !isShared(removal, state, progress, head)) {
            return Optional.of(Errors.of(
                    Reason.REASON_POSITION_LOST,
                    Checks.text(
                            "epoch",
                            Long.toUnsignedString(removal.getEpoch()),
                            Long.toUnsignedString(progress.epoch()))));
        }
        return Optional.empty();
    }

    /** Whether the range names the same messages in the removal's epoch, an ancestor, as in the present one. */
    private static boolean isShared(Removal removal, StoreReader state, Progress progress, ChannelHead head) {
        OptionalLong shared = Lineage.extent(state, progress, head).sharedWith(removal.getEpoch());
        return shared.isPresent() && Long.compareUnsigned(removal.getLastSerial(), shared.getAsLong()) <= 0;
    }

    /** What a valid removal finds in a channel. */
    static RemovalResult.Builder resolve(Removal removal, StoreReader state, Progress progress, ChannelHead head) {
        RemovalResult.Builder result = resolveWhole(removal, state, progress, head);
        List<Removal> parts = SparedChanges.split(removal, state, progress, head);
        return parts.equals(List.of(removal))
                ? result
                : result.setMessages(parts.stream()
                        .mapToLong(part ->
                                resolveWhole(part, state, progress, head).getMessages())
                        .sum());
    }

    private static RemovalResult.Builder resolveWhole(
            Removal removal, StoreReader state, Progress progress, ChannelHead head) {
        RemovalResult.Builder result =
                RemovalResult.newBuilder().setEpoch(progress.epoch()).setIndex(progress.index);
        long first = Math.max(removal.getFirstSerial(), head.firstSerial);
        long last = removal.getLastSerial() < 0 ? head.lastSerial : Math.min(removal.getLastSerial(), head.lastSerial);
        if (removal.getBeforeTimeMs() > 0) {
            last = Math.min(last, RunCursor.firstSince(state, head, removal.getBeforeTimeMs()) - 1);
        }
        return first > last
                ? result
                : result.setFirstSerial(first)
                        .setLastSerial(last)
                        .setMessages(ReadableMessages.count(state, head, first, last, progress.logTime));
    }
}
