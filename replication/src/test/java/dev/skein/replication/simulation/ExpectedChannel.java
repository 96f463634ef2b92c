package dev.skein.replication.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Position;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.TailMessage;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.channel.Lineage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** What a channel should show, kept as a plain list. Each message knows the entries that added and removed it. */
final class ExpectedChannel {

    static final class Message {
        final MessageBody body;
        final long timeMillis;
        long addedAt;
        long removedAt = Long.MAX_VALUE;
        GapCause cause = GapCause.GAP_CAUSE_UNSPECIFIED;

        /** Whether retention may have taken it, and with it the record of why it was gone before. */
        boolean beyondRetention;

        Message(MessageBody body, long timeMillis, long addedAt) {
            this.body = body;
            this.timeMillis = timeMillis;
            this.addedAt = addedAt;
        }

        boolean isExpired(long nowMillis) {
            return body.getTtlMs() != 0 && nowMillis >= timeMillis + body.getTtlMs();
        }

        boolean isReadable(long nowMillis) {
            return removedAt == Long.MAX_VALUE && !isExpired(nowMillis);
        }

        String text() {
            return body.getPayload().toStringUtf8();
        }

        void remove(long index, GapCause why) {
            if (removedAt == Long.MAX_VALUE) {
                removedAt = index;
                cause = why;
            }
        }
    }

    final String name;

    /** Serial s is at position s - 1. */
    final List<Message> messages = new ArrayList<>();

    /** Newest first. */
    private final List<Position> ancestors = new ArrayList<>();

    ExpectedChannel(String name) {
        this.name = name;
    }

    void add(MessageBody body, long timeMillis, long index, boolean latestPerKey) {
        if (latestPerKey && !body.getKey().isEmpty()) {
            messages.stream()
                    .filter(earlier -> earlier.body.getKey().equals(body.getKey()))
                    .forEach(earlier -> earlier.remove(index, GapCause.GAP_CAUSE_SUPERSEDED));
        }
        messages.add(new Message(body, timeMillis, index));
    }

    void delete(long first, long last, long index) {
        for (long serial = first; serial <= Math.min(last, messages.size()); serial++) {
            at(serial).remove(index, GapCause.GAP_CAUSE_DELETED);
        }
    }

    /** Retention decides when it trims, so the model follows it, and checks that it took only what it may. */
    void followRetention(long firstSerial, long countMax, long beforeMillis, long index, long nowMillis) {
        for (long serial = 1; serial < firstSerial; serial++) {
            Message message = at(serial);
            message.beyondRetention |=
                    message.timeMillis < beforeMillis || (countMax > 0 && messages.size() - serial >= countMax);
            assertTrue(message.beyondRetention || !message.isReadable(nowMillis), name + " lost " + serial);
            message.remove(index, message.beyondRetention ? GapCause.GAP_CAUSE_RETENTION : GapCause.GAP_CAUSE_EXPIRED);
        }
    }

    void endEpoch(long epoch) {
        ancestors.add(0, Lineage.position(epoch, messages.size()));
    }

    /** Goes back to the state after an entry, as the beginning of another log. */
    void rewindTo(long index) {
        messages.removeIf(message -> message.addedAt > index);
        for (Message message : messages) {
            message.addedAt = 0;
            message.removedAt = message.removedAt > index ? Long.MAX_VALUE : 0;
        }
    }

    /** Reads the whole channel in pages, both ways, and compares every serial. */
    void check(ShardMachine machine, int pageSize, long nowMillis) {
        ChannelExtent extent = machine.extent(name);
        assertEquals(messages.size(), extent.lastSerial());
        assertEquals(ancestors, extent.ancestors(), name);
        for (boolean backward : List.of(false, true)) {
            Set<Long> seen = new HashSet<>();
            long next = backward ? messages.size() : 1;
            while (next != 0) {
                ChannelPage page =
                        machine.read(new ChannelQuery(name, next, backward, pageSize, 1 << 20, OptionalLong.empty()));
                check(page, seen, nowMillis);
                next = page.nextSerial();
            }
            assertEquals(messages.size(), seen.size(), name);
        }
    }

    private void check(ChannelPage page, Set<Long> seen, long nowMillis) {
        for (TailMessage read : page.messages()) {
            Message message = at(read.serial());
            assertTrue(seen.add(read.serial()) && message.isReadable(nowMillis), () -> name + " shows " + read);
            assertEquals(message.body, read.stored().getBody());
            assertEquals(message.timeMillis, read.timeMillis());
        }
        for (HistoryGap gap : page.gaps()) {
            for (long serial = gap.getFirstSerial(); serial <= gap.getLastSerial(); serial++) {
                Message message = at(serial);
                assertTrue(seen.add(serial) && !message.isReadable(nowMillis), () -> name + " hides " + gap);
                assertTrue(
                        explains(gap.getCause(), message, nowMillis),
                        name + " " + serial + " " + message.cause + " " + gap);
            }
        }
    }

    private static boolean explains(GapCause cause, Message message, long nowMillis) {
        return switch (cause) {
            case GAP_CAUSE_RETENTION -> message.beyondRetention;
            case GAP_CAUSE_EXPIRED -> message.isExpired(nowMillis);
            case GAP_CAUSE_SUPERSEDED -> !message.body.getKey().isEmpty();
            default ->
                message.cause == cause
                        || message.cause == GapCause.GAP_CAUSE_SUPERSEDED
                        || message.isExpired(nowMillis);
        };
    }

    private Message at(long serial) {
        return messages.get((int) serial - 1);
    }
}
