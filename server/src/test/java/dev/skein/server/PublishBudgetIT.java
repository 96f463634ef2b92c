package dev.skein.server;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Counting;
import com.sun.management.ThreadMXBean;
import dev.skein.proto.client.v1.Publish;
import dev.skein.proto.client.v1.Section;
import dev.skein.server.loopback.ScriptedClient;
import dev.skein.server.testing.TestNodes;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a message of 100 bytes costs a node from its socket to its log. The budgets are a fifth above the measured
 * counts. Raise one only for a feature that is worth it.
 */
class PublishBudgetIT {

    private static final int SECTIONS = 300;
    private static final int CHANNELS = 1_000;

    /** Threads with periodic work are left out, because theirs grows with the time that the test takes. */
    private static final Pattern DATA_PATH = Pattern.compile("skein-io-.*|raft-\\d+|nodelog-writer");

    @TempDir
    private Path directory;

    private List<SkeinServer> servers = List.of();
    private ManagedChannel channel;
    private ScriptedClient client;
    private long requests;
    private long sent;

    @BeforeEach
    void start() {
        servers = new TestNodes(directory, "[{name: default, shards: 1}]", "us").startAll();
        channel = NettyChannelBuilder.forTarget("dns:///" + servers.get(0).clientAddress())
                .usePlaintext()
                .build();
        client = new ScriptedClient(channel);
        client.hello();
    }

    @AfterEach
    void stop() {
        client.close();
        channel.shutdownNow();
        TestNodes.stopAll(servers);
    }

    @ParameterizedTest(name = "{0} per section")
    @CsvSource({"1, 22400, 240", "100, 2900, 149"})
    void aMessageStaysWithinItsBudget(int perSection, long allocatedMax, long loggedMax) {
        publish(perSection);
        Map<Long, Long> before = allocatedByThread();
        long loggedBefore = loggedBytes();

        publish(perSection);

        long messages = (long) SECTIONS * perSection;
        long allocated = allocatedByThread().entrySet().stream()
                        .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
                        .sum()
                / messages;
        long logged = (loggedBytes() - loggedBefore) / messages;
        assertAll(
                () -> assertTrue(allocated > 100 && allocated <= allocatedMax, "bytes allocated: " + allocated),
                () -> assertTrue(logged > 100 && logged <= loggedMax, "bytes written to the log: " + logged));
    }

    /** One section at a time, so that each is an entry whatever the machine's speed. */
    private void publish(int perSection) {
        for (int i = 0; i < SECTIONS; i++) {
            Section.Builder section = Section.newBuilder()
                    .setProducer(ScriptedClient.PRODUCER)
                    .setFirstSequence(sent + 1)
                    .setConfirmedSequence(sent);
            for (int j = 0; j < perSection; j++) {
                section.addChannels(ScriptedClient.channel("room" + sent++ % CHANNELS, "x".repeat(100)));
            }
            client.publish(Publish.newBuilder()
                    .setRequestId(++requests)
                    .setTimeoutMs(30_000)
                    .setSection(section));
            assertEquals(
                    perSection,
                    ScriptedClient.receiptsOf(client.receipts(requests)).size());
        }
    }

    private long loggedBytes() {
        return ((Counting) servers.get(0).metrics().getMetrics().get("nodelog.bytes-written")).getCount();
    }

    private static Map<Long, Long> allocatedByThread() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> DATA_PATH.matcher(thread.getName()).matches())
                .map(thread -> Map.entry(thread.threadId(), threads.getThreadAllocatedBytes(thread.threadId())))
                .filter(thread -> thread.getValue() >= 0)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
