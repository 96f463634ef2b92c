package dev.skein.replication;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.wire.SectionView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Lets the retry of a section wait for the copy that is still being forwarded or replicated. On a slow link, a
 * large copy or the queue ahead of a small one takes longer than an attempt's timeout, so no attempt would get a
 * receipt, and each would lengthen the queue. Thread-safe. The owner's limits on what is in flight bound the table.
 */
public final class PublishRetries {
    /** A smaller section that leaves at once is answered in time. */
    static final int BYTES_MIN = 8 << 10;

    /** Reached: further retries are sent. */
    private static final int WAITING_MAX = 64;

    private record Key(ByteString identity, long firstSequence) {}

    private record Copy(ByteString section, List<Consumer<PublishOutcome>> waiting) {}

    private final Map<Key, Copy> copies = new HashMap<>();

    /**
     * @param queued whether the section would wait behind others
     * @param forward sends the section, and must call its argument exactly once
     */
    public void send(
            SectionView section,
            boolean queued,
            Consumer<PublishOutcome> whenDone,
            Consumer<Consumer<PublishOutcome>> forward) {
        ByteString identity = section.size() < BYTES_MIN && !queued ? ByteString.EMPTY : identity(section);
        if (identity.isEmpty()) {
            forward.accept(whenDone);
            return;
        }
        Key key = new Key(identity, section.firstSequence());
        Copy own = new Copy(section.bytes(), new ArrayList<>(List.of(whenDone)));
        if (!joinsEarlier(key, own)) {
            forward.accept(outcome -> tell(finish(key, own), outcome));
        }
    }

    /** Its producer, or the id of its only message. Empty if a second copy might be stored too. */
    private static ByteString identity(SectionView section) {
        if (!section.producer().isEmpty() || section.messages() != 1 || section.ephemeral()) {
            return section.producer();
        }
        try {
            return MessageBody.parseFrom(section.message(0)).getMessageIdBytes();
        } catch (InvalidProtocolBufferException malformed) {
            return ByteString.EMPTY;
        }
    }

    private static void tell(List<Consumer<PublishOutcome>> waiting, PublishOutcome outcome) {
        try {
            waiting.get(0).accept(outcome);
        } finally {
            waiting.stream().skip(1).forEach(retry -> retry.accept(asDuplicate(outcome)));
        }
    }

    private static PublishOutcome asDuplicate(PublishOutcome outcome) {
        return outcome instanceof PublishOutcome.Accepted accepted
                ? new PublishOutcome.Accepted(accepted.runs().stream()
                        .map(run -> run.toBuilder().setDuplicate(true).build())
                        .toList())
                : outcome;
    }

    private synchronized boolean joinsEarlier(Key key, Copy own) {
        Copy earlier = copies.putIfAbsent(key, own);
        return earlier != null
                && earlier.waiting.size() < WAITING_MAX
                && (earlier.section.equals(own.section) || content(earlier).equals(content(own)))
                && earlier.waiting.addAll(own.waiting);
    }

    /** A retry confirms the receipts that have arrived since the first attempt. */
    private static ByteString content(Copy copy) {
        try {
            return PublishSection.newBuilder()
                    .mergeFrom(copy.section)
                    .clearConfirmedSequence()
                    .build()
                    .toByteString();
        } catch (InvalidProtocolBufferException malformed) {
            return copy.section;
        }
    }

    private synchronized List<Consumer<PublishOutcome>> finish(Key key, Copy own) {
        copies.remove(key, own);
        return own.waiting;
    }
}
