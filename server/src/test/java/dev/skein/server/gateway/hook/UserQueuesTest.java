package dev.skein.server.gateway.hook;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.server.gateway.protocol.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class UserQueuesTest {
    private final UserQueues queues = new UserQueues();
    private final List<CompletableFuture<HookOutcome>> sent = new ArrayList<>();

    @Test
    void oneUsersFloodDelaysNobodyElseAndCancelledRequestsAreNotSent() {
        int limit = HookLimits.CLIENT_IN_FLIGHT_MAX;
        List<CompletableFuture<HookOutcome>> flood =
                IntStream.range(0, 100_000).mapToObj(i -> submit("eve", i)).toList();
        CompletableFuture<HookOutcome> last = submit("eve", 0);
        submit("ann", 0);
        assertEquals(limit + 1, sent.size());

        flood.forEach(request -> request.cancel(false));
        HookOutcome outcome = new HookOutcome.Refused(Refusal.PERMISSION_DENIED.error());
        List.copyOf(sent).forEach(request -> request.complete(outcome));
        assertEquals(limit + 2, sent.size());
        sent.get(limit + 1).complete(outcome);
        assertEquals(outcome, last.getNow(null));
    }

    private CompletableFuture<HookOutcome> submit(String user, int number) {
        return queues.submit(user, number, () -> {
            sent.add(new CompletableFuture<>());
            return sent.get(sent.size() - 1);
        });
    }
}
