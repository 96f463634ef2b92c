package dev.skein.local.launch;

import dev.skein.cli.SkeinCli;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscribeOptions;
import dev.skein.core.FileTree;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.SkeinConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Three nodes, a client and a command in this process, for a few messages. What they load is what the scripts have the JVM archive, so that later processes find it ready
 * ({@code scripts/lib/env.sh}).
 */
public final class Rehearsal {

    private static final int MESSAGES = 100;
    private static final int SECONDS_MAX = 60;
    private static final Executor NODE_AT_A_THREAD = work -> new Thread(work, "rehearsal").start();

    private Rehearsal() {}

    /** Ends with 0 when every message was delivered, and with 1 when that takes too long. */
    public static void main(String[] arguments) throws Exception {
        // Nobody's build may wait for it.
        CompletableFuture.delayedExecutor(SECONDS_MAX, TimeUnit.SECONDS)
                .execute(() -> Runtime.getRuntime().halt(1));
        Path root = Files.createTempDirectory("skein-rehearsal");
        try {
            ClusterPlan plan = ClusterPlan.of(List.of("us", "eu", "ap"), 1, "none", 2);
            ClusterState state = Layout.assign(plan, new Random());
            ClusterDirectory directory = new ClusterDirectory(root);
            directory.create();
            Layout.write(state, directory);
            List<CompletableFuture<SkeinServer>> starts = state.nodes().stream()
                    .map(node ->
                            CompletableFuture.supplyAsync(() -> start(directory.config(node.id())), NODE_AT_A_THREAD))
                    .toList();
            List<SkeinServer> nodes =
                    starts.stream().map(CompletableFuture::join).toList();
            talk(state.nodes().get(0).client());
            SkeinCli.commandLine()
                    .execute("status", "--endpoints", state.nodes().get(0).client());
            nodes.forEach(SkeinServer::closeAtOnce);
        } finally {
            FileTree.delete(root);
        }
        System.exit(0);
    }

    private static SkeinServer start(Path config) {
        return SkeinServer.start(SkeinConfig.read(config));
    }

    private static void talk(String address) throws InterruptedException {
        CountDownLatch delivered = new CountDownLatch(MESSAGES);
        try (SkeinClient client = SkeinClient.builder().endpoints(address).build()) {
            client.subscribe("rehearsal", SubscribeOptions.fromSerial(1), event -> {
                if (event instanceof Message) {
                    delivered.countDown();
                }
            });
            for (int i = 0; i < MESSAGES; i++) {
                client.publish("rehearsal", OutgoingMessage.of("message " + i)).join();
            }
            client.history(HistoryQuery.oldestFirst("rehearsal")).join();
            delivered.await();
        }
    }
}
