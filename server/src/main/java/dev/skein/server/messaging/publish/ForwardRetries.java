package dev.skein.server.messaging.publish;

import com.google.protobuf.ByteString;
import dev.skein.replication.PublishOutcome;
import dev.skein.wire.SectionView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Lets a producer's retry of a section wait for the copy that is still being forwarded. On a slow link, a large copy or
 * the queue ahead of a small one takes longer than an attempt's timeout, so no attempt would get a receipt, and each
 * would lengthen the queue. Thread-safe. The link's limits bound the table.
 */
final class ForwardRetries {
    /** A smaller section that leaves at once is answered in time. */
    static final int BYTES_MIN = 8 << 10;

    /** Reached: further retries are forwarded. */
    private static final int WAITING_MAX = 64;

    private record Key(ByteString producer, long firstSequence) {}

    private record Copy(ByteString section, List<Consumer<PublishOutcome>> waiting) {}

    private final Map<Key, Copy> copies = new HashMap<>();

    /**
     * @param queued whether the section would wait behind others
     * @param forward sends the section, and must call its argument exactly once
     */
    void send(
            SectionView section,
            boolean queued,
            Consumer<PublishOutcome> whenDone,
            Consumer<Consumer<PublishOutcome>> forward) {
        if ((section.size() < BYTES_MIN && !queued) || section.producer().isEmpty()) {
            forward.accept(whenDone);
            return;
        }
        Key key = new Key(section.producer(), section.firstSequence());
        Copy own = new Copy(section.bytes(), new ArrayList<>(List.of(whenDone)));
        if (!joinsEarlier(key, own)) {
            forward.accept(outcome -> finish(key, own).forEach(each -> each.accept(outcome)));
        }
    }

    private synchronized boolean joinsEarlier(Key key, Copy own) {
        Copy earlier = copies.putIfAbsent(key, own);
        return earlier != null
                && earlier.waiting.size() < WAITING_MAX
                && earlier.section.equals(own.section)
                && earlier.waiting.addAll(own.waiting);
    }

    private synchronized List<Consumer<PublishOutcome>> finish(Key key, Copy own) {
        copies.remove(key, own);
        return own.waiting;
    }
}
