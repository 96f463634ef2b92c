package dev.skein.dist;

import dev.skein.client.BlockingClient;
import dev.skein.client.ClientTls;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Subscription;
import dev.skein.local.launch.Certificates;
import dev.skein.local.launch.ClusterDirectory;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.ClusterState;
import dev.skein.local.launch.Layout;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.run.Runs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.slf4j.Logger;

/**
 * The run from which the launcher creates a node's class data archive or ahead-of-time (AOT) cache: three temporary
 * nodes on the loopback address, with TLS, under a fixed amount of load. The first node's JVM records. That node leads
 * some shards and follows others, and it both forwards publishes and receives forwarded ones.
 */
final class TrainingRun {

    private static final int SHARDS = 6;
    private static final int CHANNELS = 1_000;
    private static final int SUBSCRIBED_CHANNELS = 12;
    private static final int LONE_MESSAGES_PER_ROUND = 100;
    private static final int BATCHED_MESSAGES_PER_ROUND = 50_000;
    private static final int UNANSWERED_MAX = 5_000;
    private static final int PAYLOAD_BYTES_MAX = 160;

    /** Covers the nodes' start, and the writing of the recording when the first node stops. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final String SMALL_HEAP = "-Xms128m -Xmx512m";

    /** The other nodes leave the processors to the first one's optimizing compiler. */
    private static final String NOT_RECORDING = "-XX:TieredStopAtLevel=1";

    private final Path launcher;
    private final ClusterDirectory directory;
    private final List<Process> nodes = new CopyOnWriteArrayList<>();
    private final Random random = new Random(1);

    private TrainingRun(Path launcher, ClusterDirectory directory) {
        this.launcher = launcher;
        this.directory = directory;
    }

    /** @param args the launcher, a work directory, the rounds of load, and the JVM flags of the first node */
    public static void main(String[] args) throws IOException, InterruptedException {
        TrainingRun training = new TrainingRun(Path.of(args[0]), new ClusterDirectory(Path.of(args[1])));
        Runtime.getRuntime().addShutdownHook(new Thread(training::killNodes, "kill-nodes"));
        Runs.logOnlyErrors(Logger.ROOT_LOGGER_NAME);
        try {
            training.run(Integer.parseInt(args[2]), args[3]);
        } finally {
            training.killNodes();
        }
    }

    private void run(int rounds, String recordingFlags) throws IOException, InterruptedException {
        directory.create();
        ClusterState state = Layout.assign(ClusterPlan.of(List.of("local"), 3, "none", SHARDS), new Random());
        Layout.write(state, directory);
        Certificates certificates = new Certificates(directory.root());
        certificates.secure(state, directory);
        for (NodeRecord node : state.nodes()) {
            nodes.add(start(node, nodes.isEmpty() ? recordingFlags : NOT_RECORDING));
        }
        try (SkeinClient direct = connect(state.nodes().get(0), certificates);
                SkeinClient indirect = connect(state.nodes().get(1), certificates)) {
            load(List.of(direct, indirect), rounds);
        }
        Process recording = nodes.get(0);
        recording.destroy();
        if (!recording.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS) || recording.exitValue() != 0) {
            throw new IOException("the recording node did not stop cleanly");
        }
    }

    private void killNodes() {
        nodes.forEach(node -> node.destroyForcibly().onExit().join());
    }

    private Process start(NodeRecord node, String flags) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        launcher.toString(),
                        "server",
                        "--config",
                        directory.config(node.id()).toString())
                .directory(directory.root().toFile())
                .inheritIO();
        builder.environment().put("SKEIN_CACHE", "off");
        builder.environment().put("SKEIN_JAVA_OPTS", SMALL_HEAP + " " + flags);
        return builder.start();
    }

    private static SkeinClient connect(NodeRecord node, Certificates certificates) {
        return SkeinClient.builder()
                .endpoints(node.client())
                .followRoutes(false)
                .tls(ClientTls.trusting(certificates.trust()))
                .publishTimeout(PATIENCE)
                .requestTimeout(PATIENCE)
                .build();
    }

    /** Single messages and full batches take different paths, so every round has both. */
    private void load(List<SkeinClient> clients, int rounds) {
        clients.forEach(this::converse);
        for (int round = 0; round < rounds; round++) {
            SkeinClient client = clients.get(round % clients.size());
            publish(client, LONE_MESSAGES_PER_ROUND, 1);
            publish(client, BATCHED_MESSAGES_PER_ROUND, UNANSWERED_MAX);
            client.blocking().history(HistoryQuery.oldestFirst(channel(round % CHANNELS)));
        }
    }

    /** Does once what most sessions do. The subscriptions stay open. */
    private void converse(SkeinClient client) {
        List<CompletableFuture<Message>> deliveries = new ArrayList<>();
        IntStream.range(0, SUBSCRIBED_CHANNELS)
                .mapToObj(number -> client.publish(channel(number), OutgoingMessage.of("stored")))
                .toList()
                .forEach(BlockingClient::await);
        for (int number = 0; number < SUBSCRIBED_CHANNELS; number++) {
            CompletableFuture<Message> delivery = new CompletableFuture<>();
            SubscribeOptions start = number % 2 == 0 ? SubscribeOptions.fromLatest() : SubscribeOptions.fromEarliest();
            Subscription subscription = client.subscribe(channel(number), start, event -> {
                if (event instanceof Message message) {
                    delivery.complete(message);
                }
            });
            BlockingClient.await(subscription.started().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS));
            client.blocking().publish(channel(number), OutgoingMessage.of("live"));
            deliveries.add(delivery.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        }
        deliveries.forEach(BlockingClient::await);
        client.blocking().history(HistoryQuery.newestFirst(channel(0)));
        client.blocking().routes();
        BlockingClient.await(client.admin().status(true));
    }

    private static String channel(int number) {
        return "c" + number;
    }

    private void publish(SkeinClient client, int messages, int unansweredMax) {
        Deque<CompletableFuture<Receipt>> unanswered = new ArrayDeque<>();
        for (int i = 0; i < messages; i++) {
            byte[] payload = new byte[1 + random.nextInt(PAYLOAD_BYTES_MAX)];
            unanswered.add(client.publish(channel(random.nextInt(CHANNELS)), OutgoingMessage.of(payload)));
            if (unanswered.size() >= unansweredMax) {
                BlockingClient.await(unanswered.remove());
            }
        }
        unanswered.forEach(BlockingClient::await);
    }
}
