package dev.skein.server.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.runtime.loop.ConnectionSlices.Account;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ConnectionSlicesTest {

    private static final long SHARE = TimeSlices.UNIDENTIFIED;

    private final ManualLoop clock = new ManualLoop();
    private final Queue<Runnable> shared = new ArrayDeque<>();
    private final List<String> done = new ArrayList<>();
    private final ConnectionSlices slices = new ConnectionSlices((work, share) -> shared.add(work), clock);

    @Test
    void aNewConnectionOvertakesHeavyOnes() {
        submit(used(5), "heavy");
        submit(slices.open(), "light");

        runShared(1);

        assertEquals(List.of("light"), done);
    }

    @Test
    void heavyConnectionsRunTheLightestFirst() {
        Account most = used(50);
        Account least = used(5);
        Account more = used(20);
        submit(most, "most");
        submit(least, "least");
        submit(more, "more");

        runShared(3);

        assertEquals(List.of("least", "more", "most"), done);
    }

    @Test
    void theHeaviestDoesNotStarveBehindOneThatKeepsBusy() {
        Account busy = used(2);
        submit(used(500), "paused by a collection");
        loop(busy);

        runShared(1_000);

        assertEquals(List.of("paused by a collection"), done);
    }

    @Test
    void aLightConnectionDoesNotTakeAnotherSharesTurn() {
        submit(used(5), "heavy");
        slices.open().run(1, () -> done.add("of another share"));

        runShared(1);

        assertEquals(List.of("heavy"), done);
    }

    @Test
    void usageIsForgotten() {
        Account account = used(50);
        clock.pause(4_000);

        submit(used(5), "recent");
        submit(account, "long ago");

        runShared(1);

        assertEquals(List.of("long ago"), done);
    }

    @Test
    void anyNumberOfConnectionsHoldTheLoopForOneSlice() {
        TimeSlices users = new TimeSlices(clock, clock, 0);
        List<Account> accounts = new ArrayList<>();
        for (int i = 0; i < 32; i++) {
            accounts.add(users.openAccount());
        }

        accounts.forEach(account -> account.run(SHARE, () -> {
            clock.pause(1);
            done.add("step");
        }));

        assertEquals(List.of("step"), done);
    }

    private Account used(int millis) {
        Account account = slices.open();
        account.run(SHARE, () -> clock.pause(millis));
        runShared(1);
        return account;
    }

    private void loop(Account account) {
        account.run(SHARE, () -> {
            clock.pause(1);
            loop(account);
        });
    }

    private void submit(Account account, String name) {
        account.run(SHARE, () -> done.add(name));
    }

    private void runShared(int steps) {
        for (int i = 0; i < steps; i++) {
            shared.remove().run();
        }
    }
}
