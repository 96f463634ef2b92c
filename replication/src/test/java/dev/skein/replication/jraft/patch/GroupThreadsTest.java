package dev.skein.replication.jraft.patch;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.rpc.RpcUtils;
import dev.skein.jraft.threads.RaftThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GroupThreadsTest {

    @Test
    void jraftRunsAGroupsTasksOnTheSharedThreadsAlsoAfterARestart() throws Exception {
        GroupThreads.serve("served--0");
        GroupThreads.serve("served--0");
        CompletableFuture<String> thread = new CompletableFuture<>();

        GroupThreads.run(
                "served--0", () -> thread.complete(Thread.currentThread().getName()));

        String name = thread.get(30, TimeUnit.SECONDS);
        assertTrue(name.matches("raft-\\d+"), name);
    }

    @Test
    void aHeartbeatStaysOnTheHeartbeatThreads() throws Exception {
        String name = threadOfRpcClosure(RaftThreads.heartbeats());
        assertTrue(name.matches("raft-heartbeat-\\d+"), name);
    }

    @Test
    void otherRpcClosuresRunOnTheSharedThreads() throws Exception {
        String name = threadOfRpcClosure(Runnable::run);
        assertTrue(name.matches("raft-\\d+"), name);
    }

    private static String threadOfRpcClosure(Executor caller) throws Exception {
        GroupThreads.serve("served--0");
        CompletableFuture<String> thread = new CompletableFuture<>();
        Runnable closure = () -> thread.complete(Thread.currentThread().getName());
        CompletableFuture.supplyAsync(() -> RpcUtils.runInThread(closure), caller)
                .get(30, TimeUnit.SECONDS)
                .get(30, TimeUnit.SECONDS);
        return thread.join();
    }
}
