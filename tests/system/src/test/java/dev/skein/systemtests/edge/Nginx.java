package dev.skein.systemtests.edge;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.local.process.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An nginx on loopback that balances requests over gateways, adds a path prefix, and refuses WebSockets. */
final class Nginx implements Proxy, AutoCloseable {

    private final Path program;
    private final int port = Ports.free(1).get(0);
    private @Nullable Process process;

    private Nginx(Path program) throws IOException {
        this.program = program;
    }

    /** Empty if it is not installed. */
    static Optional<Nginx> find() throws IOException {
        Optional<Path> program = Arrays.stream(
                        (System.getenv("PATH") + File.pathSeparator + "/usr/sbin").split(File.pathSeparator))
                .map(folder -> Path.of(folder, "nginx"))
                .filter(Files::isExecutable)
                .findFirst();
        return program.isPresent() ? Optional.of(new Nginx(program.get())) : Optional.empty();
    }

    @Override
    public String url() {
        return "http://127.0.0.1:" + port + "/realtime";
    }

    @Override
    public void start(Path directory, List<String> gateways) throws IOException {
        String servers = gateways.stream().map(each -> "server " + each + ";").collect(Collectors.joining(" "));
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("nginx.conf"), """
            daemon off;
            master_process off;
            pid nginx.pid;
            events {}
            http {
              access_log access.log;
              client_body_temp_path temp;
              proxy_temp_path temp;
              fastcgi_temp_path temp;
              scgi_temp_path temp;
              uwsgi_temp_path temp;
              upstream gateways { %s }
              server {
                listen 127.0.0.1:%d;
                location /realtime/ {
                  if ($http_upgrade) { return 403; }
                  proxy_pass http://gateways/;
                  proxy_http_version 1.1;
                  proxy_set_header Host $http_host;
                }
              }
            }
            """.formatted(servers, port));
        process = new ProcessBuilder(program.toString(), "-p", directory + "/", "-c", "nginx.conf", "-e", "stderr")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        // It writes this file after it has opened its port.
        eventually(() -> assertTrue(Files.exists(directory.resolve("nginx.pid"))));
    }

    @Override
    public void close() {
        Optional.ofNullable(process).ifPresent(Process::destroyForcibly);
    }
}
