package dev.skein.replication.jraft.patch;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import dev.skein.replication.disk.DiskFitness;
import java.util.Optional;

/**
 * Keeps the word of a newer term from a leader whose disk stands still: to take it in, JRaft would wait for the disk under the group's lock,
 * on a thread that all groups share. Such a leader hears only that its request failed, and steps down because nobody follows.
 *
 * @param term in which the request was sent; 0 when no leader sends such requests
 */
public record TermGuard(long term, DiskFitness disk) implements AnswerFilter {

    public TermGuard(Object request, DiskFitness disk) {
        this(termOf(request), disk);
    }

    @Override
    public Optional<String> withheld(Object answer) {
        return term > 0 && !disk.takesRequests() && termOf(answer) > term
                ? Optional.of("another leader; the disk of this node is stalled")
                : Optional.empty();
    }

    private static long termOf(Object message) {
        if (message instanceof AppendEntriesRequest append) {
            return append.getTerm();
        }
        if (message instanceof AppendEntriesResponse append) {
            return append.getTerm();
        }
        if (message instanceof TimeoutNowRequest now) {
            return now.getTerm();
        }
        if (message instanceof TimeoutNowResponse now) {
            return now.getTerm();
        }
        if (message instanceof InstallSnapshotRequest install) {
            return install.getTerm();
        }
        return message instanceof InstallSnapshotResponse install ? install.getTerm() : 0;
    }
}
