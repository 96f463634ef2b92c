package dev.skein.server.messaging.publish;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import dev.skein.proto.node.v1.ForwardFrame;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Orders the frames that wait for a link, so that one publisher's burst does not block the others. Large sections wait
 * in the bulk line, and small ones overtake it with up to half of the link.
 *
 * <p>Only the sections of another shard or another producer are overtaken. One without a producer may belong to any
 * publisher, so it keeps its place among all of its shard. Not thread-safe.
 */
final class ForwardLines {
    /** The smallest send window. A section up to this size is never split. */
    private static final int SMALL_BYTES_MAX = 8 << 10;

    private record Sender(String shard, ByteString producer) {}

    private record Waiting(ForwardFrame frame, Sender sender) {}

    private final ArrayDeque<ForwardFrame> small = new ArrayDeque<>();
    private final ArrayDeque<Waiting> bulk = new ArrayDeque<>();
    private final Multiset<Sender> bulkSenders = HashMultiset.create();
    private final Multiset<String> bulkShards = HashMultiset.create();

    /** The bytes of small frames that may leave before the bulk line's next turn. */
    private long credit;

    /** Call ids must ascend. */
    void add(ForwardFrame frame, ByteString producer) {
        Sender sender = new Sender(frame.getGroup(), producer);
        int bytes = frame.getSection().size();
        // A frame without a section only asks who leads.
        if (bytes == 0 || (bytes <= SMALL_BYTES_MAX && !followsBulk(sender))) {
            small.add(frame);
        } else {
            bulk.add(new Waiting(frame, sender));
            bulkSenders.add(sender);
            bulkShards.add(sender.shard);
        }
    }

    private boolean followsBulk(Sender sender) {
        return bulkShards.contains(sender.shard)
                && (sender.producer.isEmpty()
                        || bulkSenders.contains(sender)
                        || bulkSenders.contains(new Sender(sender.shard, ByteString.EMPTY)));
    }

    boolean isEmpty() {
        return small.isEmpty() && bulk.isEmpty();
    }

    /** Takes the next frame. Of a large section, it takes a fragment of at most {@code room} bytes, in an echo. */
    ForwardFrame take(int room, ForwardFrame echo) {
        if (bulk.isEmpty()
                || (!small.isEmpty()
                        && small.element().getCallId() < bulk.element().frame.getCallId())) {
            return small.remove();
        }
        if (!small.isEmpty() && credit > 0) {
            credit -= small.element().getSerializedSize();
            return small.remove().toBuilder().setOvertakes(true).build();
        }
        ForwardFrame next = takeBulk(room, echo);
        credit = Math.min(credit, 0) + next.getSerializedSize();
        return next;
    }

    private ForwardFrame takeBulk(int room, ForwardFrame echo) {
        Waiting first = bulk.remove();
        ByteString section = first.frame.getSection();
        if (section.size() <= room) {
            bulkSenders.remove(first.sender);
            bulkShards.remove(first.sender.shard);
            return first.frame;
        }
        bulk.addFirst(new Waiting(
                first.frame.toBuilder().setSection(section.substring(room)).build(), first.sender));
        return echo.toBuilder().setFragment(section.substring(0, room)).build();
    }

    /** The calls that have not left whole. */
    Set<Long> calls() {
        return Stream.concat(small.stream(), bulk.stream().map(Waiting::frame))
                .map(ForwardFrame::getCallId)
                .collect(Collectors.toSet());
    }
}
