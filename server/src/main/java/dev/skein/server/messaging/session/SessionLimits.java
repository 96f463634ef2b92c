package dev.skein.server.messaging.session;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.wire.Errors;
import java.util.concurrent.TimeUnit;

/**
 * Limits and times of sessions.
 *
 * @param sessionsMax sessions of the node; reached: OVERLOADED
 * @param subscriptionsMax subscriptions of a session; reached: TOO_MANY_SUBSCRIPTIONS
 * @param heartbeatMillis each side sends something at least this often; lower finds dead clients sooner and costs more frames
 * @param heartbeatsMissedMax a client silent for so many heartbeats is advised to move
 * @param stallMillisMax a client that is silent for so long is ended, and so is one that has demand and takes nothing
 */
public record SessionLimits(
        int sessionsMax, int subscriptionsMax, long heartbeatMillis, int heartbeatsMissedMax, long stallMillisMax) {

    public static final SessionLimits DEFAULT =
            new SessionLimits(Limits.SESSIONS_MAX, Limits.SUBSCRIPTIONS_PER_SESSION_MAX, 500, 3, 30_000);

    public long heartbeatNanos() {
        return TimeUnit.MILLISECONDS.toNanos(heartbeatMillis);
    }

    public long silenceNanosMax() {
        return heartbeatNanos() * heartbeatsMissedMax;
    }

    public long stallNanosMax() {
        return TimeUnit.MILLISECONDS.toNanos(stallMillisMax);
    }

    /** The error that ends a stream whose client has not read for this long. */
    public Error slowConsumer(long stalledNanos) {
        return Errors.of(
                Reason.REASON_SLOW_CONSUMER,
                Checks.text(
                        "ms since the client last read",
                        TimeUnit.NANOSECONDS.toMillis(stalledNanos),
                        "at most " + stallMillisMax + "; resume from the last position"));
    }
}
