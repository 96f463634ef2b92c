package dev.skein.server.gateway.protocol;

import dev.skein.proto.edge.v1.Publication;
import dev.skein.proto.edge.v1.Push;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.replication.TailMessage;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Messages as they are pushed in one codec, encoded once for all connections of the node. What was pushed lately is remembered in a fixed
 * number of places; whoever lags encodes again. Thread-safe: two that come at the same time both encode.
 */
public final class Pushes {

    private static final int PLACES = 4_096;

    /** Larger ones are remembered only as long as some connection is being sent them, so that all together take 16 MiB at most. */
    private static final int KEPT_BYTES_MAX = 4 << 10;

    private final Codec codec;
    private final AtomicReferenceArray<@Nullable Pushed> places = new AtomicReferenceArray<>(PLACES);

    public Pushes(Codec codec) {
        this.codec = codec;
    }

    /** The push of a channel's message. */
    public byte[] whole(String channel, long epoch, TailMessage message) {
        return of(channel, epoch, message, null, false);
    }

    /**
     * The same for a subscription of differences.
     *
     * @param before what the subscription was sent before; null: nothing, so that the message is sent whole
     */
    public byte[] difference(String channel, long epoch, TailMessage message, @Nullable TailMessage before) {
        return of(channel, epoch, message, before, true);
    }

    private byte[] of(
            String channel, long epoch, TailMessage message, @Nullable TailMessage before, boolean differences) {
        // Ephemeral messages have the serial of the message before them, and would evict that and each other.
        int number = message.ephemeral() ? System.identityHashCode(message) : Long.hashCode(message.serial());
        int place = ((channel.hashCode() * 31 + number) * 2 + (differences ? 1 : 0)) & (PLACES - 1);
        Pushed present = places.get(place);
        byte[] known =
                present != null && present.is(channel, message, before, differences) ? present.bytes.get() : null;
        if (known != null) {
            return known;
        }
        byte[] bytes =
                encode(channel, Publications.forSdk(Publications.of(message, epoch), codec), before, differences);
        places.set(place, Pushed.of(channel, message, before, differences, bytes));
        return bytes;
    }

    private byte[] encode(String channel, Publication publication, @Nullable TailMessage before, boolean differences) {
        Push push = Push.newBuilder().setChannel(channel).setPub(publication).build();
        if (!differences) {
            return codec.encode(Reply.newBuilder().setPush(push).build());
        }
        return codec.encode(
                push,
                before == null
                        ? null
                        : Fossil.delta(
                                Publications.data(before, codec),
                                publication.getData().toByteArray()));
    }

    /**
     * The very messages that were encoded: another one with its serial may be of another epoch. They aren't kept alive: whoever asks for one
     * has it.
     */
    private record Pushed(
            String channel,
            WeakReference<TailMessage> message,
            @Nullable WeakReference<TailMessage> before,
            boolean differences,
            WeakReference<byte[]> bytes,
            byte @Nullable [] kept) {

        static Pushed of(
                String channel, TailMessage message, @Nullable TailMessage before, boolean differences, byte[] bytes) {
            return new Pushed(
                    channel,
                    new WeakReference<>(message),
                    before == null ? null : new WeakReference<>(before),
                    differences,
                    new WeakReference<>(bytes),
                    bytes.length <= KEPT_BYTES_MAX ? bytes : null);
        }

        boolean is(String wanted, TailMessage one, @Nullable TailMessage base, boolean asDifference) {
            return message.refersTo(one)
                    && (before == null ? base == null : base != null && before.refersTo(base))
                    && differences == asDifference
                    && channel.equals(wanted);
        }
    }
}
