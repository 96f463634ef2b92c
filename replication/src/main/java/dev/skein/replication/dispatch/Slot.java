package dev.skein.replication.dispatch;

import com.google.protobuf.ByteString;
import dev.skein.proto.replication.v1.MessageRetry;
import org.jspecify.annotations.Nullable;

/** A message that a dispatcher has read and that is not done. A channel's slots form a list in serial order. */
final class Slot {

    enum State {
        /** May be leased. */
        WAITING,
        LEASED,
        /** Waits out a delay, or for its dead letter to be stored. */
        FAILED,
        /** No longer in its channel's list: done, or to be read again. */
        GONE
    }

    final ChannelQueue channel;
    final long serial;
    final long shardSerial;
    final long timeMillis;

    /** The Raft index, if the scan found the message; otherwise 0. */
    long index;

    /** Only until the first delivery. A redelivery reads the message again, and so honours deletions. */
    @Nullable
    ByteString encoded;

    long expiresMillis;

    int bytes;

    /** Null until a delivery fails. */
    @Nullable
    MessageRetry retry;

    /** When a delivery last failed at this dispatcher; otherwise 0. */
    long failedMillis;

    State state = State.WAITING;

    /** Set while it is leased. */
    @Nullable
    HeldLease lease;

    /** Set while it waits out a delay. */
    Timers.@Nullable Timer timer;

    /** That delay follows a release, not a failure. */
    boolean released;

    /** Its next or present delivery comes before the end of the backoff, and uses no attempt. */
    boolean early;

    /** The message was removed while it was leased. */
    boolean removed;

    @Nullable
    Slot previous;

    @Nullable
    Slot next;

    Slot(ChannelQueue channel, long serial, long shardSerial, long timeMillis) {
        this.channel = channel;
        this.serial = serial;
        this.shardSerial = shardSerial;
        this.timeMillis = timeMillis;
    }

    int attempts() {
        return retry == null ? 0 : retry.getAttempts();
    }

    void cancelTimer() {
        released = false;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
