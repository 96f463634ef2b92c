package dev.skein.replication.jraft.patch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.Message;
import dev.skein.replication.disk.DiskFitness;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TermGuardTest {

    private static final DiskFitness STALLED = new DiskFitness() {
        @Override
        public boolean takesRequests() {
            return false;
        }
    };

    @Test
    void hidesHigherTermsWhileTheDiskIsStalled() {
        exchanges(4)
                .forEach((request, response) -> assertTrue(
                        new TermGuard(request, STALLED).withheld(response).isPresent(), request.getClass()::getName));
    }

    @Test
    void passesTheLeadersOwnTerm() {
        exchanges(3)
                .forEach((request, response) ->
                        assertEquals(Optional.empty(), new TermGuard(request, STALLED).withheld(response)));
    }

    @Test
    void passesHigherTermsWhileTheDiskIsHealthy() {
        exchanges(4)
                .forEach((request, response) ->
                        assertEquals(Optional.empty(), new TermGuard(request, DiskFitness.WELL).withheld(response)));
    }

    /** Each request of a leader in term 3, with a response in the given term. */
    private static Map<Message, Message> exchanges(long term) {
        return Map.of(
                AppendEntriesRequest.newBuilder().setTerm(3).buildPartial(),
                AppendEntriesResponse.newBuilder().setTerm(term).buildPartial(),
                InstallSnapshotRequest.newBuilder().setTerm(3).buildPartial(),
                InstallSnapshotResponse.newBuilder().setTerm(term).buildPartial(),
                TimeoutNowRequest.newBuilder().setTerm(3).buildPartial(),
                TimeoutNowResponse.newBuilder().setTerm(term).buildPartial());
    }
}
