package dev.skein.server.gateway.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How long a connection may take, on a clock that the test turns. */
class RequestDeadlineTest {

    private final EmbeddedChannel connection = new EmbeddedChannel();
    private ChannelHandlerContext context;

    @BeforeEach
    void connect() {
        connection.freezeTime();
        connection.pipeline().addLast(new RequestDeadline());
        context = connection.pipeline().context(RequestDeadline.class);
    }

    @Test
    void whoDripsARequestIsCutOff() {
        for (int i = 0; i < 9; i++) {
            says(1);
            assertTrue(connection.isOpen());
        }
        says(1);
        assertFalse(connection.isOpen());
    }

    @Test
    void anUploadOnASlowLinkLastsWhileItsBytesArrive() {
        for (int i = 0; i < 60; i++) {
            connection.writeInbound(Unpooled.wrappedBuffer(new byte[2_000]));
            pass(1);
        }
        assertTrue(connection.isOpen());
        says(10);
        assertFalse(connection.isOpen());
    }

    @Test
    void anAnswerMayTakeItsTime() {
        says(1);
        RequestDeadline.received(context);
        pass(60);
        assertTrue(connection.isOpen());
    }

    @Test
    void whoIsAnsweredMaySayMoreForAWhileAndIsThenHeldToTheSame() {
        RequestDeadline.received(context);
        RequestDeadline.answered(context);
        pass(900);
        says(9);
        assertTrue(connection.isOpen());
        says(2);
        assertFalse(connection.isOpen());
    }

    @Test
    void whoSaysNothingMoreIsLetGo() {
        RequestDeadline.received(context);
        RequestDeadline.answered(context);
        pass(921);
        assertFalse(connection.isOpen());
    }

    private void says(int secondsAfter) {
        connection.writeInbound(Unpooled.wrappedBuffer(new byte[] {'G'}));
        pass(secondsAfter);
    }

    private void pass(int seconds) {
        connection.advanceTimeBy(seconds, TimeUnit.SECONDS);
        connection.runPendingTasks();
    }
}
