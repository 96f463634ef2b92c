package dev.skein.server.gateway.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.edge.v1.Command;
import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.loopback.ManualLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IncomingCommandsTest implements Transport, IncomingCommands.Session {

    private static final long EVE = 1;
    private static final int REFUSED = 13;
    private static final int BROKEN = 66;
    private static final String LARGE = "{\"id\":1}" + " ".repeat(60_000);

    private final ManualLoop slices = new ManualLoop();
    private final CommandBacklogs backlogs = new CommandBacklogs();
    private final IncomingCommands commands = new IncomingCommands(this, backlogs, this);
    private final List<Integer> handled = new ArrayList<>();
    private final List<Farewell> farewells = new ArrayList<>();
    private boolean paused;
    private long heldBytes;

    @Test
    void commandsRunOneAtATimeAndInOrder() {
        receive("{\"id\":1}\n{\"id\":2}");
        receive("{\"id\":3}");

        slices.runOnePass();
        assertEquals(List.of(1), handled);
        slices.run();
        assertEquals(List.of(1, 2, 3), handled);
    }

    @Test
    void aFrameOfManyCommandsRunsInStepsBeforeTheNextFrame() {
        List<Integer> ids = IntStream.range(100, 200).boxed().toList();
        receive(ids.stream().limit(99).map(id -> "{\"id\":" + id + "}").collect(Collectors.joining("\n")));
        receive("{\"id\":199}");

        while (!commands.isIdle()) {
            int before = handled.size();
            slices.runOnePass();
            assertTrue(handled.size() - before <= 1, handled::toString);
        }

        assertEquals(ids, handled);
        assertTrue(backlogs.add(EVE, EdgeLimits.USER_BACKLOG_BYTES_MAX));
    }

    @Test
    void aRefusalDropsTheLaterStepsOfItsFrame() {
        receive("{\"id\":" + REFUSED + "}" + "\n{\"id\":2}".repeat(100));

        slices.run();

        assertEquals(List.of(REFUSED), handled);
        assertTrue(backlogs.add(EVE, EdgeLimits.USER_BACKLOG_BYTES_MAX));
    }

    @Test
    void nothingRunsAfterAnOversizedFrame() {
        receive("{\"id\":1}");
        receive("{\"id\":2}" + " ".repeat(EdgeLimits.FRAME_BYTES_MAX));
        slices.run();
        receive("{\"id\":3}");
        slices.run();

        assertEquals(List.of(1), handled);
        assertEquals(List.of(Farewell.TOO_BIG), farewells);
    }

    @Test
    void aSocketIsNotReadWhileTooMuchWaits() {
        receive("{\"id\":1}");
        assertFalse(paused);
        receive(LARGE);
        assertTrue(paused);

        slices.run();

        assertFalse(paused);
        assertEquals(2, handled.size());
        assertEquals(List.of(), farewells);
    }

    @Test
    void aSessionThatIgnoresThePauseEndsAtItsLimit() {
        for (int i = 0; i < EdgeLimits.BACKLOG_BYTES_MAX / LARGE.length(); i++) {
            receive(LARGE);
        }
        assertEquals(List.of(), farewells);

        receive(LARGE);

        assertEquals(List.of(Farewell.TOO_MANY_REQUESTS), farewells);
    }

    @Test
    void aMalformedFrameEndsTheSession() {
        receive("{\"id\":1}");
        receive("[]");
        for (int i = 0; i < 5; i++) {
            receive(LARGE);
        }

        slices.run();

        assertEquals(List.of(1), handled);
        assertEquals(List.of(Farewell.BAD_REQUEST), farewells);
    }

    @Test
    void aRefusalDropsWhatWaitsButNoLaterFrame() {
        receive("{\"id\":" + REFUSED + "}\n{\"id\":2}");
        receive("{\"id\":3}");
        slices.run();

        receive("{\"id\":4}");
        slices.run();

        assertEquals(List.of(REFUSED, 4), handled);
    }

    @Test
    void allSessionsOfAUserShareALimit() {
        int ofOtherSessions = EdgeLimits.USER_BACKLOG_BYTES_MAX - 100_000;
        assertTrue(backlogs.add(EVE, ofOtherSessions));
        receive(LARGE);
        assertEquals(List.of(), farewells);

        receive(LARGE);
        slices.run();

        assertTrue(paused);
        assertEquals(List.of(Farewell.TOO_MANY_REQUESTS), farewells);
        assertTrue(backlogs.add(EVE, 100_000));
        assertFalse(backlogs.add(EVE, 1));
    }

    @Test
    void unansweredCommandsCountForTheUserUntilATickAfterTheirAnswers() {
        receive("{\"id\":1}");
        heldBytes = 100_000;
        slices.run();
        assertTrue(backlogs.add(EVE, EdgeLimits.USER_BACKLOG_BYTES_MAX - 100_000));
        assertFalse(backlogs.add(EVE, 1));

        heldBytes = 0;
        commands.tick();

        assertTrue(backlogs.add(EVE, 99_999));
    }

    @Test
    void theEndOfTheConnectionWaitsForItsCommands() {
        assertTrue(commands.isIdle());
        receive("{\"id\":1}\n{\"id\":2}");

        assertFalse(commands.isIdle());
        slices.run();

        assertEquals(List.of(1, 2), handled);
        assertTrue(commands.isIdle());
    }

    @Test
    void aDefectEndsTheSession() {
        receive("{\"id\":" + BROKEN + "}\n{\"id\":2}");

        slices.run();

        assertEquals(List.of(), handled);
        assertEquals(List.of(Farewell.INTERNAL), farewells);
    }

    private void receive(String frame) {
        commands.received(frame.getBytes(UTF_8));
    }

    @Override
    public void handle(Command command) {
        if (command.getId() == BROKEN) {
            throw new IllegalStateException("a defect");
        }
        handled.add(command.getId());
        if (command.getId() == REFUSED) {
            commands.dropWaiting();
        }
    }

    @Override
    public void close(Farewell farewell) {
        farewells.add(farewell);
        commands.close();
    }

    @Override
    public void pauseReading(boolean pause) {
        paused = pause;
    }

    @Override
    public long share() {
        return EVE;
    }

    @Override
    public void runInSlice(Runnable work) {
        slices.execute(work);
    }

    @Override
    public Codec codec() {
        return Codecs.JSON;
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public long heldBytes() {
        return heldBytes;
    }

    @Override
    public long queuedBytes() {
        return 0;
    }

    @Override
    public void send(List<byte[]> replies) {
        throw new AssertionError("only the session replies");
    }

    @Override
    public boolean isEmulated() {
        return false;
    }
}
