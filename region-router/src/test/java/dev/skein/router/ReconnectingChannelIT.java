package dev.skein.router;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A channel to a real gRPC server, through a relay that can refuse connections or drop their data. */
@Timeout(60)
class ReconnectingChannelIT {

    /** With gRPC's own backoff, so many attempts and one more take longer than this test's timeout. */
    private static final int ATTEMPTS = 9;

    private final PeerChannels channels = new PeerChannels();
    private final Semaphore refused = new Semaphore(0);
    private final List<Socket> blackholed = new CopyOnWriteArrayList<>();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();

    private Server server;
    private ServerSocket relay;
    private ManagedChannel channel;
    private volatile boolean refusing;

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new HealthStatusManager().getHealthService())
                .build()
                .start();
        relay = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
        new Thread(this::accept, "relay").start();
        channel = channels.to("127.0.0.1:" + relay.getLocalPort());
    }

    @AfterEach
    void stop() throws IOException {
        channels.close();
        relay.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        server.shutdownNow();
    }

    @Test
    void thePauseBetweenAttemptsDoesNotGrow() throws InterruptedException {
        refusing = true;
        assertEquals(Status.Code.UNAVAILABLE, failure(30_000));
        refused.acquire(ATTEMPTS);
        refusing = false;
        HealthGrpc.newBlockingStub(channel).withWaitForReady().check(HealthCheckRequest.getDefaultInstance());
    }

    @Test
    void aConnectionThatStoppedAnsweringIsReplacedAfterOneTimeout() {
        check(30_000);
        blackholed.addAll(sockets);
        assertEquals(Status.Code.DEADLINE_EXCEEDED, failure(2_000));
        check(30_000);
    }

    private void check(long millis) {
        HealthGrpc.newBlockingStub(channel)
                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                .check(HealthCheckRequest.getDefaultInstance());
    }

    private Status.Code failure(long millis) {
        return assertThrows(StatusRuntimeException.class, () -> check(millis))
                .getStatus()
                .getCode();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = relay.accept();
                if (refusing) {
                    client.close();
                    refused.release();
                    continue;
                }
                Socket upstream = new Socket(relay.getInetAddress(), server.getPort());
                sockets.addAll(List.of(client, upstream));
                new Thread(() -> copy(client, upstream), "relay-up").start();
                new Thread(() -> copy(upstream, client), "relay-down").start();
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] bytes = new byte[8_192];
        try {
            for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
                if (!blackholed.contains(from)) {
                    to.getOutputStream().write(bytes, 0, count);
                }
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }
}
