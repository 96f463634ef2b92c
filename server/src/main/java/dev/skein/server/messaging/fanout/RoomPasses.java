package dev.skein.server.messaging.fanout;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.Mutation;
import dev.skein.replication.TailBatch;
import dev.skein.replication.TailMessage;
import dev.skein.server.messaging.source.Admission;
import dev.skein.wire.RoomChanges;
import org.jspecify.annotations.Nullable;

/**
 * How far each participant who is subscribed to one room may be sent its messages. Thread-safe.
 *
 * <p>A replica admits the user at some serial. From there on, the room's live messages extend the pass, until one of
 * them removes the user. Live messages have no gaps, even where history is deleted later, so no removal can be missed
 * while they are contiguous. When they are not, every pass stops at its admission until the user is admitted again.
 */
final class RoomPasses {

    private @Nullable SetMultimap<String, Pass> byUser;
    private boolean started;
    private long epoch;
    private long lastSerial;

    /** Counts the times at which live messages were missed. */
    private long breaks;

    /** A source reports everything after an extent. */
    synchronized void started(ChannelExtent extent) {
        continueAfter(extent.epoch(), extent.lastSerial());
    }

    /** Call it before any subscription can see the messages. */
    synchronized void appended(TailBatch batch) {
        for (TailMessage each : batch.messages()) {
            continueAfter(batch.epoch(), each.ephemeral() ? each.serial() : each.serial() - 1);
            if (!each.ephemeral() && each.serial() > lastSerial) {
                lastSerial = each.serial();
                endPassesOfRemoved(batch.channel(), each);
            }
        }
    }

    synchronized Pass open(String user) {
        if (byUser == null) {
            byUser = HashMultimap.create(1, 1);
        }
        Pass pass = new Pass(user);
        byUser.put(user, pass);
        return pass;
    }

    private void continueAfter(long sourceEpoch, long serial) {
        if (!started || sourceEpoch != epoch || serial > lastSerial) {
            started = true;
            epoch = sourceEpoch;
            lastSerial = serial;
            breaks++;
        }
    }

    private void endPassesOfRemoved(String channel, TailMessage message) {
        if (byUser == null || Mutation.REMOVED_USER_READS.isOn()) {
            return;
        }
        MessageBody body = message.stored().getBody();
        RoomAction action = body.getChange().getRoom().getAction();
        if (action == RoomAction.ROOM_ACTION_DELETE) {
            byUser.values().forEach(pass -> pass.removed(message.serial()));
        } else if (action == RoomAction.ROOM_ACTION_BAN && RoomChanges.isDirect(channel)) {
            // Only below feature level 9 does that remove the user, so a replica must tell.
            breaks++;
        } else if (RoomChanges.expels(action)) {
            byUser.get(RoomChanges.subject(body)).forEach(pass -> pass.removed(message.serial()));
        }
    }

    /** One subscription's pass. It is guarded by the monitor of its room's passes. */
    final class Pass {

        private final String user;
        private @Nullable Admission admission;
        private long breaksAtRequest;

        /** The last removal that was seen while an admission was awaited. */
        private long removedAt;

        private long endsAt = Long.MAX_VALUE;

        private Pass(String user) {
            this.user = user;
        }

        /** Forgets the admission. Returns the serial that the next one must include. */
        long request() {
            synchronized (RoomPasses.this) {
                admission = null;
                breaksAtRequest = breaks;
                removedAt = 0;
                endsAt = Long.MAX_VALUE;
                return lastSerial;
            }
        }

        /** If the user was removed after it, an earlier removal may lie in between, so it is not extended. */
        void admitted(Admission granted) {
            synchronized (RoomPasses.this) {
                admission = granted;
                if (removedAt > granted.lastSerial() && granted.epoch() == epoch) {
                    endsAt = granted.lastSerial();
                }
            }
        }

        /** The admission, unless the subscription has to request another before it sends more of this epoch. */
        @Nullable
        Admission current(long ofEpoch) {
            synchronized (RoomPasses.this) {
                return admission != null && admission.epoch() == ofEpoch && breaksAtRequest == breaks
                        ? admission
                        : null;
            }
        }

        /** The last serial that may be sent. */
        long through() {
            synchronized (RoomPasses.this) {
                if (admission == null) {
                    return 0;
                }
                boolean extended = breaksAtRequest == breaks && admission.epoch() == epoch;
                return Math.min(endsAt, Math.max(admission.lastSerial(), extended ? lastSerial : 0));
            }
        }

        /** The serial after which the user is no participant; {@link Long#MAX_VALUE} while they are. */
        long endsAt() {
            synchronized (RoomPasses.this) {
                return endsAt;
            }
        }

        void close() {
            synchronized (RoomPasses.this) {
                if (byUser != null) {
                    byUser.remove(user, this);
                }
            }
        }

        /** After a break, an earlier removal may have been missed. */
        private void removed(long serial) {
            if (admission == null) {
                removedAt = serial;
            } else if (serial > admission.lastSerial() && breaksAtRequest == breaks && admission.epoch() == epoch) {
                endsAt = Math.min(endsAt, serial);
            }
        }
    }
}
