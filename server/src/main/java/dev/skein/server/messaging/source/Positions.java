package dev.skein.server.messaging.source;

import dev.skein.core.Checks;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ChannelExtent;
import dev.skein.wire.Errors;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The rule for positions. A restore or a forced recovery begins an epoch that shares each channel's history with its
 * ancestors up to some serial. A position within that is valid in the new epoch; one beyond it is lost.
 */
public final class Positions {

    private Positions() {}

    /** WRONG_EPOCH or POSITION_LOST, or null if the epoch is the channel's or shares the history up to the serial. */
    public static @Nullable Error refusal(ChannelExtent extent, long epoch, long serial) {
        if (epoch == extent.epoch()) {
            return null;
        }
        String present = Long.toUnsignedString(extent.epoch());
        OptionalLong shared = extent.sharedWith(epoch);
        if (shared.isEmpty()) {
            return Errors.of(
                    Reason.REASON_WRONG_EPOCH,
                    Checks.text("epoch", Long.toUnsignedString(epoch), present),
                    Map.of("epoch", present));
        }
        long kept = shared.getAsLong();
        return serial <= kept
                ? null
                : Errors.of(
                        Reason.REASON_POSITION_LOST,
                        Checks.text(
                                "serial",
                                serial,
                                "at most " + kept + "; a restore or a forced recovery discarded the later messages"),
                        Map.of("epoch", present, "serial", Long.toString(kept)));
    }
}
