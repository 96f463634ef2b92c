package dev.skein.replication.shard;

import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ShardReplica.Following;
import dev.skein.replication.ShardReplica.TailListener;
import dev.skein.replication.TailBatch;
import dev.skein.replication.TailMessage;
import dev.skein.replication.shard.read.ChannelListeners;
import dev.skein.replication.shard.read.TailSlice;
import dev.skein.wire.ChannelKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Who follows which channel. The lock is also what makes a following exact: a batch is made visible to readers, and the
 * followers it goes to are picked, under the same lock under which a new follower reads its extent and is added. Their number is
 * the server's concern. Thread-safe; deliveries only by the apply thread.
 */
final class Followers {

    private final ChannelListeners<ChannelKey, TailBatch> byChannel = new ChannelListeners<>();

    /** Hold it to make a batch visible and to start a following. */
    Object lock() {
        return byChannel;
    }

    Following add(String channel, ChannelExtent start, TailListener listener) {
        return new Follower(start, byChannel.add(ChannelKey.of(channel), listener::appended, listener::lost));
    }

    /** The part of a batch that somebody follows. */
    List<Delivery> pick(List<TailSlice> slices) {
        if (byChannel.isEmpty()) {
            return List.of();
        }
        Map<ChannelKey, Delivery> deliveries = new LinkedHashMap<>();
        for (TailSlice slice : slices) {
            var followers = byChannel.of(slice.channel());
            if (!followers.isEmpty()) {
                deliveries
                        .computeIfAbsent(
                                slice.channel(),
                                channel -> new Delivery(channel.toString(), new ArrayList<>(), followers))
                        .slices
                        .add(slice);
            }
        }
        return List.copyOf(deliveries.values());
    }

    /** Tells everybody that the tail is lost, and forgets them. */
    void loseAll() {
        byChannel.loseAll();
    }

    private record Follower(ChannelExtent start, ChannelListeners<?, ?>.Registration registration)
            implements Following {

        @Override
        public void close() {
            registration.close();
        }
    }

    /**
     * New messages of one channel and who gets them.
     *
     * @param channel full name
     * @param slices the messages, in order
     * @param followers at the moment the messages became visible
     */
    record Delivery(
            String channel,
            List<TailSlice> slices,
            List<ChannelListeners<ChannelKey, TailBatch>.Registration> followers) {

        /** Encodes once, for all. */
        void run(long epoch) {
            List<TailMessage> encoded = new ArrayList<>();
            for (TailSlice slice : slices) {
                for (int i = 0; i < slice.count(); i++) {
                    encoded.add(slice.at(i).encode());
                }
            }
            TailBatch batch = new TailBatch(channel, epoch, encoded);
            followers.forEach(follower -> follower.deliver(batch));
        }
    }
}
