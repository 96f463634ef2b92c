package dev.skein.benchmarks.peers;

import dev.skein.benchmarks.harness.Durability;
import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.ServerProcess;
import dev.skein.benchmarks.harness.Target;
import dev.skein.benchmarks.harness.TargetPlan;
import dev.skein.local.launch.Certificates;
import dev.skein.local.process.Ports;
import dev.skein.local.process.Progress;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** NATS JetStream: three servers, a stream with three replicas in files for each shard. A channel is a subject. */
public final class NatsTarget implements Target {

    private static final String PROGRAM = "nats-server";
    private static final int SERVERS = 3;

    /** The servers are native programs. Only the benchmark's client has code to compile. */
    private static final Duration WARMUP_MAX = Duration.ofSeconds(30);

    @Override
    public String name() {
        return "nats";
    }

    @Override
    public Duration warmup(Duration requested) {
        return requested.compareTo(WARMUP_MAX) < 0 ? requested : WARMUP_MAX;
    }

    @Override
    public List<Durability> durabilities() {
        return List.of(Durability.FSYNC_QUORUM, Durability.PAGE_CACHE);
    }

    @Override
    public Optional<String> missing() {
        return program().isPresent() ? Optional.empty() : Optional.of("not installed (nats-server is not on the PATH)");
    }

    @Override
    public boolean hasTls(String workload) {
        return true;
    }

    static Optional<Path> program() {
        String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
        return Arrays.stream(path.split(File.pathSeparator))
                .map(folder -> Path.of(folder, PROGRAM))
                .filter(Files::isExecutable)
                .findFirst();
    }

    @Override
    public RunningTarget start(TargetPlan plan, Progress progress) throws IOException {
        int[] ports =
                Ports.free(2 * SERVERS).stream().mapToInt(Integer::intValue).toArray();
        List<ServerProcess> servers = new ArrayList<>();
        String endpoints = IntStream.range(0, SERVERS)
                .mapToObj(server -> "nats://127.0.0.1:" + ports[2 * server])
                .collect(Collectors.joining(","));
        Certificates certificates = plan.tls() ? new Certificates(plan.directory()) : null;
        RunningNats running =
                new RunningNats(servers, endpoints, plan, certificates == null ? null : trusting(certificates.trust()));
        try {
            for (int server = 0; server < SERVERS; server++) {
                Path config = configure(server, ports, plan, certificates == null ? "" : tls(server, certificates));
                List<String> command = List.of(program().orElseThrow().toString(), "-c", config.toString());
                Path log = plan.directory().resolve("nats-" + server + ".log");
                servers.add(ServerProcess.start("nats-" + server, command, Map.of(), log));
            }
            running.createStreams();
            return running;
        } catch (IOException | RuntimeException e) {
            running.close();
            throw e;
        }
    }

    /** The same block serves clients and routes. NATS always verifies the certificates of both ends of a route. */
    private static String tls(int server, Certificates certificates) throws IOException {
        Certificates.Issued own = certificates.issue("nats-" + server, List.of());
        return "tls {\n  cert_file: \"" + own.certificate() + "\"\n  key_file: \"" + own.key() + "\"\n  ca_file: \""
                + certificates.trust() + "\"\n  timeout: 10\n}\n";
    }

    private static SSLContext trusting(Path authority) throws IOException {
        try (InputStream pem = Files.newInputStream(authority)) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            managers.init(trusted);
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            context.init(null, managers.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException unusable) {
            throw new IOException("cannot trust " + authority, unusable);
        }
    }

    private static Path configure(int server, int[] ports, TargetPlan plan, String tls) throws IOException {
        String routes = IntStream.range(0, SERVERS)
                .mapToObj(each -> "nats://127.0.0.1:" + ports[2 * each + 1])
                .collect(Collectors.joining(", "));
        String sync = plan.durability() == Durability.FSYNC_QUORUM ? "  sync_interval: always\n" : "";
        String text = "server_name: nats-" + server + "\n"
                + "listen: \"127.0.0.1:" + ports[2 * server] + "\"\n"
                + tls
                + "jetstream {\n"
                + "  store_dir: \"" + plan.directory().resolve("data-" + server) + "\"\n"
                + sync
                + "}\n"
                + "cluster {\n  name: bench\n  listen: \"127.0.0.1:" + ports[2 * server + 1] + "\"\n"
                + tls
                + "  routes: [" + routes + "]\n}\n";
        return Files.writeString(plan.directory().resolve("nats-" + server + ".conf"), text);
    }
}
