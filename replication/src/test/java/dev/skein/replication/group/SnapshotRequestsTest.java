package dev.skein.replication.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SnapshotRequestsTest {

    private final List<CompletableFuture<Void>> started = new ArrayList<>();

    @Test
    void requestsDuringASnapshotShareTheNextOneEvenIfItFails() {
        SnapshotRequests requests = new SnapshotRequests();
        List<CompletableFuture<Void>> results =
                Stream.generate(() -> requests.after(this::start)).limit(3).toList();
        assertEquals(1, started.size());

        started.get(0).completeExceptionally(new IOException("disk full"));
        assertTrue(results.get(0).isCompletedExceptionally());
        assertFalse(results.get(1).isDone());

        started.get(1).complete(null);
        assertTrue(results.get(1).isDone() && results.get(2).isDone());
        assertEquals(2, started.size());
    }

    private CompletableFuture<Void> start() {
        started.add(new CompletableFuture<>());
        return started.get(started.size() - 1);
    }
}
