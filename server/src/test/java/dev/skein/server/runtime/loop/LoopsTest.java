package dev.skein.server.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoopsTest {

    private static final int KEYS = 1_000;

    private final EventLoopGroup shared = threads("shared");
    private final EventLoopGroup apart = threads("apart");
    private final Loops loops = new Loops(shared, apart);

    @AfterEach
    void stop() {
        loops.close();
        List.of(shared, apart).forEach(group -> group.shutdownGracefully(0, 1, TimeUnit.SECONDS));
    }

    @Test
    void keysNeverLandOnLoopsThatServeTheirOwnConnectionsOnly() {
        Set<Loop> used = IntStream.range(0, KEYS).mapToObj(loops::of).collect(Collectors.toSet());
        assertEquals(Set.copyOf(loops.all().subList(0, 2)), used);
        assertEquals(4, loops.all().size());
    }

    @Test
    void whoeverRunsOnALoopStaysThere() throws Exception {
        Loop last = loops.all().get(3);
        for (int key = 0; key < KEYS; key++) {
            int any = key;
            assertSame(last, on(apart, 1, () -> loops.here(any)));
        }
    }

    private static Loop on(EventLoopGroup group, int index, Callable<Loop> question) throws Exception {
        var threads = group.iterator();
        for (int i = 0; i < index; i++) {
            threads.next();
        }
        return threads.next().submit(question).get();
    }

    private static EventLoopGroup threads(String name) {
        return new MultiThreadIoEventLoopGroup(2, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
    }
}
