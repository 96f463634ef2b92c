package dev.skein.core.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Ports for servers that are told theirs. They are below the range from which systems take ports for outgoing connections: of that range one that is free now may be
 * somebody's connection a moment later.
 */
public final class FreePorts {

    /** Test processes that run at the same time begin so far from each other that they never meet. */
    private static final int APART = 2_000;

    private static final int LOWEST = 11_000 + Integer.getInteger("skein.test.fork", 0) % 6 * APART;
    private static final int HIGHEST = LOWEST + APART;

    private static int next = LOWEST + ThreadLocalRandom.current().nextInt(APART);

    private FreePorts() {}

    /** One that this process has not had for a long time. */
    public static synchronized int take() {
        for (int tried = 0; tried < HIGHEST - LOWEST; tried++) {
            next = next + 1 < HIGHEST ? next + 1 : LOWEST;
            if (isFree(next)) {
                return next;
            }
        }
        throw new IllegalStateException("no free port between " + LOWEST + " and " + HIGHEST);
    }

    /** So many. */
    public static List<Integer> take(int count) {
        return IntStream.range(0, count).map(i -> take()).boxed().toList();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
