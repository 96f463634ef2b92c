package dev.skein.benchmarks.peers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.harness.Waiting;
import dev.skein.benchmarks.sockets.StampSocket.Dialect;
import dev.skein.local.process.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts NATS's WebSocket port and Nchan, if they are installed. Each is one process, and stores nothing on disk. */
public final class BroadcastPeers {

    public static final String NCHAN = "Nchan";

    /** Where Debian's libnginx-mod-nchan puts them. */
    private static final Path NGINX = Path.of("/usr/sbin/nginx");

    private static final Path NCHAN_MODULE = Path.of("/usr/lib/nginx/modules/ngx_nchan_module.so");
    private static final Duration START = Duration.ofSeconds(30);

    private BroadcastPeers() {}

    public static Optional<Broadcaster> nats(Path directory) throws IOException {
        Optional<Path> program = NatsTarget.program();
        if (program.isEmpty()) {
            return Optional.empty();
        }
        List<Integer> ports = Ports.free(2);
        Path config = Files.writeString(
                directory.resolve("nats.conf"),
                "listen: \"127.0.0.1:%d\"\nwebsocket {listen: \"127.0.0.1:%d\", no_tls: true}\n"
                        .formatted(ports.get(0), ports.get(1)));
        ServerProcess server = start("nats", List.of(program.get().toString(), "-c", config.toString()), directory);
        Socket publisher = connect(server, ports.get(0));
        String connect = "CONNECT {\"verbose\":false}\r\n";
        write(publisher, connect);
        return Optional.of(new Broadcaster(
                "NATS",
                List.of(server),
                "127.0.0.1:" + ports.get(1),
                "/",
                new Dialect(connect + "SUB room 1\r\nPING\r\n", "PONG", "PING\r\n", "PONG\r\n"),
                message -> write(publisher, "PONG\r\nPUB room " + message.length() + "\r\n" + message + "\r\n"),
                () -> stop(server, publisher)));
    }

    public static Optional<Broadcaster> nchan(Path directory, int sockets) throws IOException {
        if (!Files.isExecutable(NGINX) || !Files.exists(NCHAN_MODULE)) {
            return Optional.empty();
        }
        int port = Ports.free(1).get(0);
        Path config = Files.writeString(
                directory.resolve("nginx.conf"), """
                load_module %1$s;
                daemon off; master_process off; pid nginx.pid; error_log stderr;
                events { worker_connections %2$d; }
                http {
                  access_log off; keepalive_requests 1000000; keepalive_timeout 1h;
                  client_body_temp_path body; proxy_temp_path body; fastcgi_temp_path body;
                  uwsgi_temp_path body; scgi_temp_path body;
                  server {
                    listen 127.0.0.1:%3$d backlog=4096;
                    location /sub { nchan_subscriber websocket; nchan_channel_id room; nchan_subscriber_first_message newest; }
                    location /pub { nchan_publisher; nchan_channel_id room; }
                  }
                }
                """.formatted(NCHAN_MODULE, 2 * sockets + 100, port));
        List<String> command =
                List.of(NGINX.toString(), "-e", "stderr", "-p", directory.toString(), "-c", config.toString());
        ServerProcess server = start("nginx", command, directory);
        Socket publisher = connect(server, port);
        return Optional.of(new Broadcaster(
                NCHAN,
                List.of(server),
                "127.0.0.1:" + port,
                "/sub",
                new Dialect("", "", "no pings", ""),
                message -> write(
                        publisher,
                        "POST /pub HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + message.length() + "\r\n\r\n"
                                + message),
                () -> stop(server, publisher)));
    }

    private static ServerProcess start(String name, List<String> command, Path directory) throws IOException {
        return ServerProcess.start(name, command, Map.of(), directory.resolve(name + ".log"));
    }

    private static Socket connect(ServerProcess server, int port) throws IOException {
        Waiting.until(server.name(), START, () -> {
            server.checkAlive();
            try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return probe.isConnected();
            } catch (IOException starting) {
                return false;
            }
        });
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        return socket;
    }

    /** Responses are dropped. */
    private static void write(Socket socket, String text) throws IOException {
        socket.getInputStream().skipNBytes(socket.getInputStream().available());
        socket.getOutputStream().write(text.getBytes(UTF_8));
    }

    private static void stop(ServerProcess server, Socket publisher) {
        try (publisher) {
            server.stop();
        } catch (IOException closedAnyway) {
            // The server has ended.
        }
    }
}
