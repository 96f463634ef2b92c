package dev.skein.benchmarks.workload;

import dev.skein.benchmarks.harness.RunningTarget;
import dev.skein.benchmarks.harness.RunningTarget.Aim;
import dev.skein.benchmarks.harness.TargetClient;
import dev.skein.benchmarks.harness.TargetClient.From;
import dev.skein.benchmarks.measure.Usage;
import dev.skein.benchmarks.measure.UsageMeter;
import dev.skein.benchmarks.report.Figure;
import dev.skein.benchmarks.report.Figures;
import dev.skein.benchmarks.report.Shape;
import dev.skein.benchmarks.system.RunningWan;
import dev.skein.local.traffic.Chat;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;

/**
 * Chat at a fixed rate from a publisher in the home region, with a subscriber of every room in each other region. All
 * traffic between regions counts, in both directions and heartbeats included, until the last message is delivered.
 */
final class WanChat implements OwnWorkload {

    private static final int SECONDS_OF_BACKLOG = 10;
    private static final Duration DRAIN = Duration.ofSeconds(10);

    @Override
    public String name() {
        return "wan-chat";
    }

    @Override
    public String about() {
        return "nine nodes in three regions, five voters: bytes between regions per byte of chat (--chat)";
    }

    /** Payloads and channels are those of the chat. */
    @Override
    public List<Shape> shapes() {
        return List.of(Shape.of(0, 12, 0).withRate(2_000).withNodes(9));
    }

    @Override
    public Exercise open(RunningTarget target, Shape shape, Settings settings) throws IOException {
        if (!(target instanceof RunningWan wan)) {
            throw new IOException("the system has no WAN emulator");
        }
        return new Chatting(wan, shape.ratePerSecond(), settings);
    }

    private static final class Chatting implements Exercise {

        private final RunningWan target;
        private final int rate;
        private final Settings settings;
        private final Chat chat;
        private final Acks acks = new Acks();
        private final LongAdder delivered = new LongAdder();
        private final List<TargetClient> clients = new ArrayList<>();
        private final ChatReplay replay;
        private final PublishLoad load;

        Chatting(RunningWan target, int rate, Settings settings) throws IOException {
            this.target = target;
            this.rate = rate;
            this.settings = settings;
            this.chat = settings.chat().orElseGet(() -> Chat.generate(1));
            int backlog = rate * SECONDS_OF_BACKLOG;
            for (String region : target.remoteRegions()) {
                TargetClient subscriber = target.connectIn(region, 1);
                clients.add(subscriber);
                subscriber.subscribe(List.copyOf(chat.rooms()), From.NOW, payload -> delivered.increment());
            }
            TargetClient publisher = target.connect(Aim.LATENCY, backlog);
            clients.add(publisher);
            replay = new ChatReplay(chat, publisher);
            load = PublishLoad.replaying(replay, backlog, acks);
            Measuring.rehearse(settings, this::measure);
        }

        @Override
        public Figures measure() throws IOException {
            target.awaitWhole();
            return measure(settings.measure());
        }

        private Figures measure(Duration length) throws IOException {
            int remote = target.remoteRegions().size();
            long failed = acks.failedCount();
            long ackedBefore = acks.ackedCount();
            long payloadBefore = replay.payloadBytes();
            UsageMeter meter = Measuring.meter(target);
            RunningWan.Traffic before = target.traffic();
            acks.latencies().open(System.nanoTime());
            load.go(rate);
            Measuring.letPass(length);
            load.drain(DRAIN);
            new Watch(delivered::sum).awaitOrGiveUp(acks.ackedCount() * remote, DRAIN);
            RunningWan.Traffic traffic = target.traffic().since(before);
            Usage usage = meter.read();

            long messages = acks.ackedCount() - ackedBefore;
            long payload = replay.payloadBytes() - payloadBefore;
            long undelivered = Math.max(0, acks.ackedCount() * remote - delivered.sum());
            Figures figures = Figures.none()
                    .with(Figure.MSGS_PER_SEC, messages / (length.toNanos() / 1e9))
                    .with(Figure.WAN_PER_PAYLOAD_BYTE, (double) traffic.bytes() / payload / remote)
                    .with(Figure.WAN_BYTES, (double) traffic.bytes() / messages / remote)
                    .with(Figure.WAN_PACKETS, (double) traffic.packets() / messages / remote)
                    .with(Figure.FAILED, (double) (acks.failedCount() - failed + acks.inFlight() + undelivered));
            figures = Measuring.publishLatency(figures, acks.latencies().take());
            // Not every node has a replica of every shard.
            return Measuring.cost(figures, usage, messages, payload).without(Figure.BYTES_WRITTEN);
        }

        @Override
        public String note() {
            return String.format(
                            Locale.ROOT,
                            "%s chat, %,d rooms, %,d B per message. %s",
                            settings.chat().isPresent() ? "recorded" : "generated",
                            chat.rooms().size(),
                            replay.payloadBytes() / Math.max(1, acks.sentCount()),
                            acks.note())
                    .strip();
        }

        @Override
        public void close() {
            load.close();
            clients.forEach(TargetClient::close);
        }
    }
}
