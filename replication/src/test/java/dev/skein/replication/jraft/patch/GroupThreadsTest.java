package dev.skein.replication.jraft.patch;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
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
}
