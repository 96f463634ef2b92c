package dev.skein.server.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class TurnsTest implements Loop {

    private final Turns<String> turns = new Turns<>(2);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<String> begun = new ArrayList<>();

    @Test
    void workBeyondTheLimitWaitsInOrderAndDelaysNoOtherKey() {
        Turns<String>.Turn first = begin("ann", 1);
        begin("ann", 2);
        begin("ann", 3);
        begin("bob", 1);
        assertEquals(List.of("ann1", "ann2", "bob1"), run());

        first.end();
        first.end();
        begin("ann", 4);

        assertEquals(List.of("ann1", "ann2", "bob1", "ann3"), run());
    }

    @Test
    void workThatEndsBeforeItsTurnNeverRunsAndHoldsNoPlace() {
        Turns<String>.Turn granted = begin("ann", 1);
        begin("ann", 2);
        Turns<String>.Turn waiting = begin("ann", 3);
        begin("ann", 4);
        begin("ann", 5);

        waiting.end();
        granted.end();

        assertEquals(List.of("ann2", "ann4"), run());
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
        throw new UnsupportedOperationException();
    }

    private Turns<String>.Turn begin(String user, int number) {
        Turns<String>.Turn turn = turns.of(user, this);
        turn.begin(() -> begun.add(user + number));
        return turn;
    }

    private List<String> run() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return begun;
    }
}
