package dev.skein.server.messaging.fanout;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.PatternPosition;
import dev.skein.proto.error.v1.Error;

/** Where the events of a {@link PatternSubscription} go. Called on the subscription's loop, in order. */
public interface PatternOutlet {

    /** See {@link dev.skein.server.access.Caller#share}. It never changes. */
    long share();

    /** Whether the transport takes more. When it does again, call {@link PatternSubscription#go}. */
    boolean isReady();

    /** The subscription has a position in every shard. */
    void started(int shards);

    /**
     * A shard's position has moved.
     *
     * @param events a serialised {@code PatternEvents} that has only its events, if any
     */
    void events(int shard, ByteString events, PatternPosition through);

    /** Everything that existed at the start has been delivered. */
    void caughtUp();

    /** The subscription was refused, or cannot continue. */
    void ended(Error error);
}
