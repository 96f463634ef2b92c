package dev.skein.benchmarks.sockets;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class EdgeFleetTest {

    @Test
    void aClientWhoseFirstConnectionFailsStillStartsAtTheFirstAddress() throws Exception {
        try (ServerSocket first = listen();
                ServerSocket other = listen()) {
            List<String> addresses = List.of(address(first), address(other));
            Thread opening = new Thread(new FutureTask<>(() -> new EdgeFleet(addresses, List.of("bench:room"))));
            opening.start();
            try {
                first.accept().close();

                assertDoesNotThrow(() -> first.accept().close(), "the retry");
            } finally {
                opening.interrupt();
                opening.join();
            }
        }
    }

    private static ServerSocket listen() throws IOException {
        ServerSocket socket = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        socket.setSoTimeout(30_000);
        return socket;
    }

    private static String address(ServerSocket socket) {
        return socket.getInetAddress().getHostAddress() + ":" + socket.getLocalPort();
    }
}
