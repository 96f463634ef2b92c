package dev.skein.replication.shard.consumer;

import dev.skein.proto.replication.v1.ChannelLoss;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ConsumerAdvance;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** One generation of a group in plain maps, which judges each message on its own. */
final class ConsumerModel {

    /** A readable message. */
    record Message(String channel, long serial, long shardSerial, long timeMillis) {}

    final long generation;
    final String pattern;
    final Map<String, ChannelProgress> rows = new HashMap<>();
    final Map<String, ChannelLoss> losses = new HashMap<>();
    long version;
    long floor;
    long lost;

    ConsumerModel(long generation, String pattern, long floor) {
        this.generation = generation;
        this.pattern = pattern;
        this.floor = floor;
    }

    boolean matches(String channel) {
        return channel.matches(pattern.replace("*", ".*"));
    }

    void advance(ConsumerAdvance advance) {
        version = advance.getVersion();
        floor = advance.getFloor().getShardSerial();
        advance.getRemovesList().forEach(rows::remove);
        advance.getPutsList().forEach(row -> rows.put(row.getChannel(), row));
        advance.getReportedList().forEach(loss -> losses.remove(loss.getChannel()));
    }

    /** Called in each channel's order. */
    void trimmed(Message message) {
        if (isOpen(message)) {
            lost++;
            ChannelLoss earlier = losses.get(message.channel());
            losses.put(
                    message.channel(),
                    ChannelLoss.newBuilder()
                            .setChannel(message.channel())
                            .setFirstSerial(earlier == null ? message.serial() : earlier.getFirstSerial())
                            .setLastSerial(message.serial())
                            .setMessages(earlier == null ? 1 : earlier.getMessages() + 1)
                            .build());
        }
    }

    OptionalLong oldestOpenMillis(Collection<Message> messages) {
        return messages.stream()
                .filter(this::isOpen)
                .mapToLong(Message::timeMillis)
                .min();
    }

    private boolean isOpen(Message message) {
        ChannelProgress row = rows.get(message.channel());
        if (row == null) {
            return matches(message.channel()) && message.shardSerial() > floor;
        }
        long serial = message.serial();
        return serial > row.getDoneThrough()
                && row.getDoneAheadList().stream()
                        .noneMatch(done -> done.getFirst() <= serial && serial <= done.getLast());
    }
}
