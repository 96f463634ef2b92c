package dev.skein.server.messaging.publish;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import dev.skein.proto.node.v1.ForwardFrame;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Orders the frames that wait for a link, so that one publisher's burst does not block the others. Large sections wait
 * in the bulk line, and small ones overtake it with up to half of the link.
 *
 * <p>The sections of one sender to one shard keep their order. Not thread-safe.
 */
final class ForwardLines {
    /** The smallest send window. A section up to this size is never split. */
    static final int SMALL_BYTES_MAX = 8 << 10;

    private record Lane(String shard, Sender sender) {}

    /** @param begun a fragment of it has left */
    private record Waiting(ForwardFrame frame, Lane lane, boolean begun) {}

    private final ArrayDeque<Waiting> small = new ArrayDeque<>();
    private final ArrayDeque<Waiting> bulk = new ArrayDeque<>();
    private final Multiset<Lane> bulkLanes = HashMultiset.create();

    /** The bytes of small frames that may leave before the bulk line's next turn. */
    private long credit;

    /** Call ids must ascend. */
    void add(ForwardFrame frame, Sender sender) {
        Waiting added = new Waiting(frame, new Lane(frame.getGroup(), sender), false);
        if (frame.getSection().size() <= SMALL_BYTES_MAX && !bulkLanes.contains(added.lane)) {
            small.add(added);
        } else {
            bulk.add(added);
            bulkLanes.add(added.lane);
        }
    }

    /** Drops the frames of senders that have given up, and returns their calls. */
    List<Long> dropAbandoned(long nowNanos) {
        List<Long> dropped = new ArrayList<>();
        Set<Sender> left = Stream.concat(small.stream(), bulk.stream())
                .map(each -> each.lane.sender)
                .filter(sender -> sender.hasGivenUp(nowNanos))
                .collect(Collectors.toSet());
        if (!left.isEmpty()) {
            Predicate<Waiting> abandoned = each -> !each.begun && left.contains(each.lane.sender);
            Stream.concat(small.stream(), bulk.stream())
                    .filter(abandoned)
                    .forEach(each -> dropped.add(each.frame.getCallId()));
            bulk.stream().filter(abandoned).forEach(each -> bulkLanes.remove(each.lane));
            small.removeIf(abandoned);
            bulk.removeIf(abandoned);
        }
        return dropped;
    }

    boolean isEmpty() {
        return small.isEmpty() && bulk.isEmpty();
    }

    /** Takes the next frame. Of a large section, it takes a fragment of at most {@code room} bytes, in an echo. */
    ForwardFrame take(int room, ForwardFrame echo) {
        if (bulk.isEmpty()
                || (!small.isEmpty()
                        && small.element().frame.getCallId()
                                < bulk.element().frame.getCallId())) {
            return small.remove().frame;
        }
        if (!small.isEmpty() && credit > 0) {
            credit -= small.element().frame.getSerializedSize();
            return small.remove().frame.toBuilder().setOvertakes(true).build();
        }
        ForwardFrame next = takeBulk(room, echo);
        credit = Math.min(credit, 0) + next.getSerializedSize();
        return next;
    }

    private ForwardFrame takeBulk(int room, ForwardFrame echo) {
        Waiting first = bulk.remove();
        ByteString section = first.frame.getSection();
        if (section.size() <= room) {
            bulkLanes.remove(first.lane);
            return first.frame;
        }
        bulk.addFirst(new Waiting(
                first.frame.toBuilder().setSection(section.substring(room)).build(), first.lane, true));
        return echo.toBuilder().setFragment(section.substring(0, room)).build();
    }

    /** The calls that have not left whole. */
    Set<Long> calls() {
        return Stream.concat(small.stream(), bulk.stream())
                .map(each -> each.frame.getCallId())
                .collect(Collectors.toSet());
    }
}
