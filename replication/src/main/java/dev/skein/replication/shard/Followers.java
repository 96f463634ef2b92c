package dev.skein.replication.shard;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.node.v1.RemovalEffect;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ShardReplica.Following;
import dev.skein.replication.ShardReplica.TailListener;
import dev.skein.replication.TailBatch;
import dev.skein.replication.TailMessage;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.TrimmedChannels;
import dev.skein.replication.shard.read.ChannelListeners;
import dev.skein.replication.shard.read.ChannelReader;
import dev.skein.replication.shard.read.TailSlice;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.SectionView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Who follows which channel. The lock is also what makes a following exact: a batch is made visible to readers, and the
 * followers it goes to are picked, under the same lock under which a new follower reads its extent and is added. Their number is
 * the server's concern. Thread-safe.
 */
final class Followers {

    private final ChannelListeners<ChannelKey, Consumer<TailListener>> byChannel = new ChannelListeners<>();
    private final Object deliveryLock = new Object();

    /** Hold it to make a batch visible and to start a following. */
    Object lock() {
        return byChannel;
    }

    /** Hold it from before a batch becomes visible until it is delivered. Take it before {@link #lock}. */
    Object deliveryLock() {
        return deliveryLock;
    }

    /** Delivers an ephemeral section between two batches, after the channel's last visible message. */
    void relay(SectionView section, long timeMillis, ChannelReader state) {
        ChannelKey channel = section.channelKey(0);
        if (!has(channel)) {
            return;
        }
        synchronized (deliveryLock) {
            if (!state.admits(section)) {
                return;
            }
            var followers = byChannel.of(channel);
            ChannelExtent extent = state.extent(channel.toString());
            List<TailMessage> messages = new ArrayList<>();
            for (int i = 0; i < section.messages(); i++) {
                MessageBody body = MessageFields.decode(section.message(i));
                StoredMessage message = StoredMessage.newBuilder()
                        .setSerial(extent.lastSerial())
                        .setTimeMs(timeMillis)
                        .setEphemeral(true)
                        .setUnlogged(true)
                        .setBody(body)
                        .build();
                long expires = TailMessage.expiry(timeMillis, body.getTtlMs());
                messages.add(new TailMessage(extent.lastSerial(), timeMillis, true, message.toByteString(), expires));
            }
            TailBatch batch = new TailBatch(channel.toString(), extent.epoch(), messages);
            followers.forEach(follower -> follower.deliver(listener -> listener.appended(batch)));
        }
    }

    boolean has(ChannelKey channel) {
        return !byChannel.of(channel).isEmpty();
    }

    boolean isEmpty() {
        return byChannel.isEmpty();
    }

    Following add(String channel, ChannelExtent start, TailListener listener) {
        return new Follower(
                start, byChannel.add(ChannelKey.of(channel), event -> event.accept(listener), listener::lost));
    }

    /** The part of a batch that somebody follows, in log order for each channel. */
    List<Delivery> pick(List<TailSlice> slices, List<TailGap> gaps, TrimmedChannels trimmed) {
        if (byChannel.isEmpty()) {
            return List.of();
        }
        List<Delivery> deliveries = new ArrayList<>();
        Map<ChannelKey, Delivery> open = new HashMap<>();
        int gap = 0;
        for (int slice = 0; slice <= slices.size(); slice++) {
            for (; gap < gaps.size() && gaps.get(gap).afterSlices() == slice; gap++) {
                Delivery delivery = gaps.get(gap).effect() == null
                        ? null
                        : delivery(gaps.get(gap).channel(), open, deliveries);
                if (delivery != null) {
                    delivery.gaps.add(gaps.get(gap));
                }
            }
            if (slice < slices.size()) {
                add(slices.get(slice), open, deliveries);
            }
        }
        trimmed.forEach((channel, through) -> {
            Delivery delivery = delivery(channel, open, deliveries);
            if (delivery != null) {
                HistoryGap range = Gaps.of(1, through, GapCause.GAP_CAUSE_RETENTION);
                delivery.gaps.add(new TailGap(channel, range, RemovalEffect.REMOVAL_EFFECT_UNSPECIFIED, slices.size()));
            }
        });
        return deliveries;
    }

    private void add(TailSlice slice, Map<ChannelKey, Delivery> open, List<Delivery> deliveries) {
        Delivery delivery = delivery(slice.channel(), open, deliveries);
        if (delivery != null && !delivery.gaps.isEmpty()) {
            open.remove(slice.channel());
            delivery = delivery(slice.channel(), open, deliveries);
        }
        if (delivery != null) {
            delivery.slices.add(slice);
        }
    }

    /** The channel's last delivery; null when nobody follows it. */
    private @Nullable Delivery delivery(ChannelKey channel, Map<ChannelKey, Delivery> open, List<Delivery> deliveries) {
        var followers = byChannel.of(channel);
        Delivery delivery = followers.isEmpty() ? null : open.get(channel);
        if (delivery == null && !followers.isEmpty()) {
            delivery = new Delivery(channel.toString(), new ArrayList<>(), new ArrayList<>(), followers);
            open.put(channel, delivery);
            deliveries.add(delivery);
        }
        return delivery;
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
     * @param gaps what was removed after those messages
     * @param followers at the moment the messages became visible
     */
    record Delivery(
            String channel,
            List<TailSlice> slices,
            List<TailGap> gaps,
            List<ChannelListeners<ChannelKey, Consumer<TailListener>>.Registration> followers) {

        /** Encodes once, for all. */
        void run(long epoch) {
            List<TailMessage> encoded = new ArrayList<>();
            for (TailSlice slice : slices) {
                for (int i = 0; i < slice.count(); i++) {
                    encoded.add(slice.at(i).encode());
                }
            }
            if (!encoded.isEmpty()) {
                TailBatch batch = new TailBatch(channel, epoch, encoded);
                tell(listener -> listener.appended(batch));
            }
            gaps.forEach(each -> tell(listener -> listener.removed(each.gap(), Objects.requireNonNull(each.effect()))));
        }

        private void tell(Consumer<TailListener> event) {
            followers.forEach(follower -> follower.deliver(event));
        }
    }
}
