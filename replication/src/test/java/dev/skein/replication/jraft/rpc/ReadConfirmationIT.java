package dev.skein.replication.jraft.rpc;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.google.protobuf.Message;
import dev.skein.core.NodeId;
import dev.skein.replication.jraft.RaftPeers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Two cases in which JRaft by itself could confirm the read of a deposed leader. */
@Execution(ExecutionMode.CONCURRENT)
class ReadConfirmationIT {

    private static final int QUIET = 60_000;

    /** JRaft's count of a response races with the next response, so a refusal must never reach it. */
    @Test
    void aRefusedHeartbeatOfAReadReachesJRaftAsAFailedCall() throws Exception {
        try (LinkedNodes nodes = LinkedNodes.three().connected().group("g", QUIET, 2)) {
            LinkedNodes.Member leader = elect(nodes);
            LinkedNodes.Member follower = nodes.member(1);
            AppendEntriesRequest stale = AppendEntriesRequest.newBuilder()
                    .setGroupId("g")
                    .setServerId(leader.peer().toString())
                    .setPeerId(follower.peer().toString())
                    .setTerm(0)
                    .setPrevLogIndex(0)
                    .setPrevLogTerm(0)
                    .setCommittedIndex(0)
                    .build();
            CompletableFuture<Status> status = new CompletableFuture<>();
            Runnable send = () -> leader.replica("g")
                    .getRpcService()
                    .appendEntries(follower.peer().getEndpoint(), stale, QUIET, closure(status::complete));

            // The leader refuses a stranger at once, and still on the thread that confirms reads.
            ReadIndexRequest fromStranger = read(leader).toBuilder()
                    .setServerId(RaftPeers.peer(new NodeId("stranger"), 1).toString())
                    .build();
            leader.replica("g").handleReadIndexRequest(fromStranger, closure(refused -> send.run()));

            assertEquals(RaftError.EINTERNAL, status.get(1, TimeUnit.MINUTES).getRaftError());
        }
    }

    @Test
    void theNewVotersAloneConfirmNoReadInAJointConfiguration() throws Exception {
        try (LinkedNodes nodes = LinkedNodes.three().connected().group("g", QUIET, 600)) {
            LinkedNodes.Member leader = elect(nodes);
            assertTrue(confirm(leader).isOk());

            // The two others are a majority of the old voters, and could elect a leader of their own.
            leader.wires.values().forEach(WireProxy::silence);
            leader.replica("g").changePeers(new Configuration(List.of(leader.peer())), status -> {});

            assertEquals(RaftError.EAGAIN, confirm(leader).getRaftError());
        }
    }

    private static LinkedNodes.Member elect(LinkedNodes nodes) {
        LinkedNodes.Member leader = nodes.member(0);
        nodes.elect(leader, "g");
        LinkedNodes.propose(nodes.leader("g").replica("g"), "entry");
        eventually("applied", () -> !leader.machine("g").applied.isEmpty());
        return leader;
    }

    private static Status confirm(LinkedNodes.Member leader) throws Exception {
        CompletableFuture<Status> status = new CompletableFuture<>();
        leader.replica("g").handleReadIndexRequest(read(leader), closure(status::complete));
        return status.get(1, TimeUnit.MINUTES);
    }

    private static ReadIndexRequest read(LinkedNodes.Member leader) {
        return ReadIndexRequest.newBuilder()
                .setGroupId("g")
                .setServerId(leader.peer().toString())
                .build();
    }

    private static <T extends Message> RpcResponseClosureAdapter<T> closure(Consumer<Status> done) {
        return new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {
                done.accept(status);
            }
        };
    }
}
