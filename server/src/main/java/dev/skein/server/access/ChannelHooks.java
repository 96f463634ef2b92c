package dev.skein.server.access;

import dev.skein.core.ChannelPattern;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.runtime.loop.Loop;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A node's subscribe and publish hooks, as they apply to users outside the gateway. Thread-safe. */
public interface ChannelHooks {

    /** Whether a hook must approve the use of a permission on a channel. */
    boolean cover(Permission permission, String channel);

    /** Whether a subscribe hook covers any channel of a pattern. */
    boolean coverAny(ChannelPattern channels);

    /** Whether the cluster requires a subscribe hook for a channel that this node lacks. */
    boolean lackSubscribeHook(String channel);

    /** Grows after the hooks that the cluster requires have changed. */
    long revision();

    /** Starts asking about one stream or call. */
    Client open(Caller caller, Loop loop);

    /** Owned by its loop. Each request gets one callback, in a later task of that loop and never after closing. */
    interface Client {
        /** Gives {@code approved} the end of the approval in wall-clock milliseconds. The result cancels the request. */
        Runnable subscribe(String channel, LongConsumer approved, Consumer<Denial> denied);

        /** Asks the subscribe hook about a read of these channels. Unread counts and markers are no content. */
        void read(List<String> channels, boolean content, Runnable approved, Consumer<Denial> denied);

        /** The same for unread counts. A permanent refusal goes to {@code leftOut}, and the others are still asked. */
        void count(List<String> channels, BiConsumer<String, Error> leftOut, Runnable done, Consumer<Denial> failed);

        void publish(String channel, MessageBody message, Consumer<Approval> approved, Consumer<Denial> denied);

        void close();
    }

    /** A message as the backend wants it published. */
    record Approval(MessageBody message, boolean ephemeral) {}

    /** A refusal, and whether the backend also wants the session ended. */
    record Denial(Error error, boolean disconnect) {}
}
