package dev.skein.replication.jraft.rpc;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.ByteString;
import dev.skein.jraft.threads.RaftThreads;
import dev.skein.replication.jraft.patch.PushedCommit;
import dev.skein.replication.jraft.stream.LoopCallback;
import dev.skein.replication.jraft.stream.RaftMessage;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LoopStepsTest {

    private final SwitchedDisk disk = new SwitchedDisk();
    private final PushedCommit stored = new PushedCommit();
    private final LoopSteps steps = new LoopSteps(disk, stored);
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private boolean locked;

    @BeforeEach
    void start() {
        steps.start(() -> locked);
        steps.sends(append(2, 10), loop::add);
        stored.stable(2, new PushedCommit.LogPoint(10, 2));
    }

    @Test
    void aSmallProposalAndItsSendingRunOnTheLoop() {
        assertTrue(runsOnLoop(100, 1));
        assertTrue(runsOnLoop(100, 2));
        assertFalse(runsOnLoop(100, 3));
        assertFalse(runsOnLoop(LoopSteps.BYTES_MAX + 1, 1));
    }

    @Test
    void aLockedGroupOrAStalledDiskLeavesTheLoop() {
        locked = true;
        assertFalse(runsOnLoop(100, 1));
        assertFalse(takes(append(2, 10)));

        locked = false;
        disk.stalled = true;
        assertFalse(runsOnLoop(100, 1));
    }

    @Test
    void aGroupLeavesTheLoopWhileAFollowerCatchesUp() {
        steps.sends(append(2, 3), null);
        assertFalse(runsOnLoop(100, 1));

        steps.sends(append(2, 10), null);
        assertTrue(runsOnLoop(100, 1));
    }

    @Test
    void onlyAnAppendAtTheEndOfTheLogAndInItsTermIsHandledOnTheLoop() {
        assertTrue(takes(append(2, 10)));
        assertFalse(takes(append(3, 10)));
        assertFalse(takes(append(2, 9)));
    }

    @Test
    void theAppendAfterALargeOneLeavesTheLoop() {
        assertFalse(takes(append(2, 10).toBuilder()
                .setData(ByteString.copyFrom(new byte[LoopSteps.BYTES_MAX]))
                .build()));
        assertFalse(takes(append(2, 11)));
        assertTrue(takes(append(2, 12)));
    }

    @Test
    void aRefusalIsNotHandledOnTheLoop() {
        LoopCallback callback =
                (LoopCallback) steps.onLoop(RaftMessage.of(append(2, 10)).orElseThrow(), (result, failure) -> {});
        AppendEntriesResponse.Builder response = AppendEntriesResponse.newBuilder();

        assertTrue(callback.isQuick(response.setTerm(2).setSuccess(true).build()));
        assertFalse(callback.isQuick(response.setTerm(3).setSuccess(false).build()));
    }

    /** Whether the last of a chain of steps runs on the loop, which is this thread. */
    private boolean runsOnLoop(int bytes, int chain) {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        Runnable step = () -> thread.complete(Thread.currentThread());
        for (int i = 0; i < chain; i++) {
            Runnable next = step;
            step = () -> RaftThreads.step(next);
        }
        steps.submit(bytes, step);
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
        return thread.join().equals(Thread.currentThread());
    }

    private boolean takes(AppendEntriesRequest request) {
        return steps.takes(RaftMessage.of(request).orElseThrow().frame(1));
    }

    private static AppendEntriesRequest append(long term, long previousIndex) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a")
                .setPeerId("b")
                .setTerm(term)
                .setPrevLogTerm(2)
                .setPrevLogIndex(previousIndex)
                .setCommittedIndex(10)
                .setData(ByteString.EMPTY)
                .build();
    }
}
