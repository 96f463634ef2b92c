package dev.skein.local.process;

import dev.skein.core.Checks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Finds blocks of free ports below the range from which systems take ports for outgoing connections. */
public final class Ports {

    /**
     * A port stays unbound for seconds after it was chosen, so test processes that run at the same time each have a
     * range of their own. The unit tests' {@code FreePorts} has the same ranges.
     */
    private static final int FORK = Integer.getInteger("skein.test.fork", 0);

    private static final int FORK_PORTS = 2_000;
    private static final int LOWEST = FORK == 0 ? 23_000 : 11_000 + FORK % 6 * FORK_PORTS;
    private static final int HIGHEST = FORK == 0 ? 31_000 : LOWEST + FORK_PORTS;
    private static final int ATTEMPTS = 200;
    private static final int CONNECT_MILLIS = 1_000;

    /** Where the search continues, so that blocks of one process do not overlap; 0 before the first. */
    private static int next;

    private Ports() {}

    /** So many ports that are free now. */
    public static List<Integer> free(int count) throws IOException {
        int first = freeBlock(count, ThreadLocalRandom.current());
        return IntStream.range(first, first + count).boxed().toList();
    }

    /** First port of a block in which every port is free now. */
    public static synchronized int freeBlock(int size, RandomGenerator random) throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int base = next == 0 ? random.nextInt(LOWEST, HIGHEST - size) : next + size > HIGHEST ? LOWEST : next;
            next = base + size;
            if (isFree(base, size)) {
                return base;
            }
        }
        throw new ClusterException("no " + size + " free ports in a row between " + LOWEST + " and " + HIGHEST);
    }

    /** Refuses a block with a port in use. */
    public static void checkFree(int base, int size) {
        for (int port = base; port < base + size; port++) {
            Checks.check(isFree(port, 1), "port", port, "a free port; --base-port takes " + size + " in a row");
        }
    }

    /** Whether somebody listens at {@code host:port}. */
    public static boolean isOpen(String address) {
        int colon = address.lastIndexOf(':');
        int port = Integer.parseInt(address.substring(colon + 1));
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.substring(0, colon), port), CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    public static boolean isFree(int base, int size) {
        for (int port = base; port < base + size; port++) {
            try (ServerSocket socket = new ServerSocket()) {
                socket.setReuseAddress(true);
                socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            } catch (IOException e) {
                return false;
            }
        }
        return true;
    }
}
