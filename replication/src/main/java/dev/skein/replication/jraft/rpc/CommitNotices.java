package dev.skein.replication.jraft.rpc;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.skein.replication.jraft.patch.AnswerFilter;
import dev.skein.replication.jraft.stream.CommitPush;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Decides for one group whether a commit is pushed in a message of its own, or piggybacked on the link's next message.
 * A follower without subscribers says so in its responses to appends. A follower of an earlier release says nothing,
 * and gets every commit at once.
 *
 * <p>A piggybacked commit waits for one heartbeat at most. It does not delay a linearizable read on a voter, because
 * the leader confirms that read by sending heartbeats to all voters. Thread-safe.
 */
public final class CommitNotices {

    /** Of an append's response. JRaft does not use this field. */
    private static final int NOT_AWAITED_FIELD = 1_000;

    private static final UnknownFieldSet NOT_AWAITED = UnknownFieldSet.newBuilder()
            .addField(
                    NOT_AWAITED_FIELD,
                    UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();

    private final Consumer<CommitPush> link;
    private volatile BooleanSupplier awaitedHere = () -> true;

    // Guarded by the monitor. Both are keyed by the peer ids of followers, and cleared in each new term.
    private final Set<String> withoutSubscribers = new HashSet<>();
    private final Map<String, CommitPush> lastPiggybacked = new HashMap<>();
    private long term;

    /** @param link queues a push, and must not wait */
    CommitNotices(Consumer<CommitPush> link) {
        this.link = link;
    }

    /** Sets what tells whether somebody on this node waits for the group's commits. It must not block. */
    public void awaitedWhile(BooleanSupplier awaited) {
        awaitedHere = awaited;
    }

    /** On a follower: the response to an append, marked if nobody here waits for the commit. */
    Message mark(Message response) {
        return response instanceof AppendEntriesResponse append && append.getSuccess() && !awaitedHere.getAsBoolean()
                ? append.toBuilder().setUnknownFields(NOT_AWAITED).build()
                : response;
    }

    /** On a leader: reads the mark from the response to this request. It withholds nothing. */
    AnswerFilter filter(AppendEntriesRequest request) {
        String follower = request.getPeerId();
        return answer -> {
            if (answer instanceof AppendEntriesResponse response && response.getSuccess()) {
                responded(
                        follower,
                        response.getTerm(),
                        !response.getUnknownFields().hasField(NOT_AWAITED_FIELD));
            }
            return Optional.empty();
        };
    }

    private synchronized void responded(String follower, long inTerm, boolean awaited) {
        if (!enter(inTerm)) {
            return;
        }
        if (!awaited) {
            withoutSubscribers.add(follower);
        } else if (withoutSubscribers.remove(follower)) {
            // The entry may have been committed by nearer followers before this response arrived.
            Optional.ofNullable(lastPiggybacked.remove(follower)).ifPresent(link);
        }
    }

    /** On a leader: tells a voter of a commit, at once unless it has no subscribers. */
    public synchronized void tellVoter(CommitPush push) {
        PeerId voter = push.follower();
        if (enter(push.term()) && withoutSubscribers.contains(voter.toString())) {
            lastPiggybacked.put(voter.toString(), push);
            link.accept(push.piggybacked());
        } else {
            link.accept(push);
        }
    }

    /** On a leader: tells a learner of a commit at once. No heartbeat goes to a learner when a read is confirmed. */
    public void tellLearner(CommitPush push) {
        link.accept(push);
    }

    private boolean enter(long inTerm) {
        if (inTerm > term) {
            term = inTerm;
            withoutSubscribers.clear();
            lastPiggybacked.clear();
        }
        return inTerm == term;
    }
}
