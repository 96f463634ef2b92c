package dev.skein.benchmarks.chat;

import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.local.launch.Certificates;
import dev.skein.local.process.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** A primary and two standbys of PostgreSQL. A commit waits until one standby has flushed it, as on a Raft quorum. */
final class PostgresServers implements AutoCloseable {
    private static final int SERVERS = 3;
    private static final String USER = "bench";

    /** PostgreSQL refuses to run as root. */
    private static final List<String> UNPRIVILEGED =
            System.getProperty("user.name").equals("root")
                    ? List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
                    : List.of();

    private final Path programs;
    private final Path directory;
    private final int port = Ports.freeBlock(SERVERS, new Random());
    private final List<ServerProcess> servers = new ArrayList<>();
    private final String url;

    PostgresServers(Path programs, boolean tls, Path directory) throws IOException {
        this.programs = programs;
        this.directory = directory;
        Certificates certificates = new Certificates(directory);
        Certificates.Issued own = certificates.issue("postgres", List.of());
        url = "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=" + USER
                + (tls ? "&sslmode=verify-full&sslrootcert=" + certificates.trust() : "&sslmode=disable");
        try {
            if (!UNPRIVILEGED.isEmpty()) {
                run(List.of("chown", "-R", "65534:65534", directory.toString()));
            }
            run(command("initdb", 0, "-U", USER, "--auth=trust", "--encoding=UTF8", "--no-locale"));
            Files.writeString(data(0).resolve("postgresql.conf"), settings(tls, own), StandardOpenOption.APPEND);
            start(0);
            for (int standby = 1; standby < SERVERS; standby++) {
                run(command("pg_basebackup", standby, "-h", "127.0.0.1", "-p", "" + port, "-U", USER, "-R", "-cfast"));
                start(standby);
            }
        } catch (IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    /** The directory of the server that is on the {@code PATH}. */
    static Path programs() throws IOException {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(each -> Path.of(each, "postgres"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "postgres: not found (expected: on the PATH; Debian has it in /usr/lib/postgresql/*/bin)"))
                .toRealPath()
                .resolveSibling("");
    }

    private static String settings(boolean tls, Certificates.Issued own) {
        return """
                listen_addresses = '127.0.0.1'
                unix_socket_directories = ''
                max_connections = %d
                shared_buffers = 256MB
                synchronous_standby_names = 'ANY 1 (*)'
                ssl = %s
                ssl_cert_file = '%s'
                ssl_key_file = '%s'
                """.formatted(2 * ChatRooms.WORKERS, tls, own.certificate(), own.key());
    }

    private void start(int server) throws IOException {
        Path log = directory.resolve("server" + server + ".log");
        servers.add(ServerProcess.start(
                "postgres", command("postgres", server, "-p", "" + (port + server)), Map.of(), log));
        servers.getLast().awaitLogged("database system is ready to accept");
    }

    private List<String> command(String program, int server, String... arguments) {
        List<String> command = new ArrayList<>(UNPRIVILEGED);
        command.addAll(
                List.of(programs.resolve(program).toString(), "-D", data(server).toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    private Path data(int server) {
        return directory.resolve("server" + server);
    }

    private void run(List<String> command) throws IOException {
        Path log = directory.resolve("setup.log");
        if (ServerProcess.run(command, log) != 0) {
            throw new IOException(String.join(" ", command) + " failed:\n" + Files.readString(log));
        }
    }

    String url() {
        return url;
    }

    /** Each connection has a process of its own. */
    List<Long> pids() {
        return servers.stream()
                .flatMap(server -> ProcessHandle.of(server.pid()).stream())
                .flatMap(server -> Stream.concat(Stream.of(server), server.descendants()))
                .map(ProcessHandle::pid)
                .toList();
    }

    /** Close the connections first: a server waits for them. */
    @Override
    public void close() {
        ServerProcess.stopAll(servers);
    }
}
