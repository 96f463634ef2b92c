package dev.skein.systemtests.faults.soak;

import com.google.common.math.Quantiles;
import dev.skein.systemtests.faults.soak.Findings.Rule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Every publish of a soak run, and who has seen it. Most of them have expired by the end, so it checks as it goes. */
final class Ledger {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Log time is steered, so it can differ a little from this machine's clock. */
    private static final long CLOCK_MILLIS = 1_000;

    /** Expiry needs a leader and a sweep. */
    private static final long EXPIRY_MILLIS_MAX = 60_000;

    /** One publish. The ledger's lock guards the mutable fields. */
    static final class Sent {
        final int id;
        final String client;
        final String channel;
        final long sentMillis = System.currentTimeMillis();

        /** Null for a change without a payload. */
        final @Nullable String text;

        private final @Nullable Sent target;
        private long serial;
        private long receiptMillis;
        private boolean deleting;

        private Sent(int id, String client, String channel, @Nullable String text, @Nullable Sent target) {
            this.id = id;
            this.client = client;
            this.channel = channel;
            this.text = text;
            this.target = target;
        }

        ObjectNode payload() {
            return JSON.createObjectNode().put("id", id).put("text", text);
        }

        private boolean mayBeGone() {
            return deleting || (target != null && target.deleting);
        }

        @Override
        public String toString() {
            return channel + " #" + serial + " from " + client;
        }
    }

    /** @param rule DELIVERED for a reader that gets each message once */
    record Reader(String name, Rule rule) {}

    private final Findings findings;
    private final Duration stallMax;
    private final List<Sent> sent = new ArrayList<>();
    private final Map<String, NavigableMap<Long, Sent>> channels = new HashMap<>();
    private final Map<Reader, Map<String, BitSet>> seen = new HashMap<>();
    private final List<Long> latencies = new ArrayList<>();

    Ledger(Findings findings, Duration stallMax) {
        this.findings = findings;
        this.stallMax = stallMax;
    }

    synchronized Reader reader(String name, Rule rule) {
        Reader reader = new Reader(name, rule);
        seen.put(reader, new HashMap<>());
        return reader;
    }

    synchronized Sent sending(String client, String channel, @Nullable String text, @Nullable Sent target) {
        sent.add(new Sent(sent.size(), client, channel, text, target));
        return sent.get(sent.size() - 1);
    }

    synchronized void deleting(Sent message) {
        message.deleting = true;
    }

    synchronized void acknowledged(Sent message, long serial, Instant time) {
        place(message, serial);
        message.receiptMillis = System.currentTimeMillis();
        long waited = message.receiptMillis - message.sentMillis;
        latencies.add(waited);
        findings.check(Rule.AVAILABLE, waited <= stallMax.toMillis(), () -> message + " waited " + waited + " ms");
        findings.check(
                Rule.TIMED,
                message.sentMillis - CLOCK_MILLIS <= time.toEpochMilli()
                        && time.toEpochMilli() <= message.receiptMillis + CLOCK_MILLIS,
                () -> message + " has the time " + time);
    }

    synchronized void received(Reader reader, String channel, long serial, String json) {
        BitSet serials = seenBy(reader, channel);
        if (reader.rule == Rule.DELIVERED) {
            findings.check(
                    Rule.DELIVERED,
                    serial >= serials.length(),
                    () -> reader.name + " got " + channel + " #" + serial + " again or late");
        }
        serials.set((int) serial);
        identify(channel, serial, json);
    }

    /**
     * Checks a whole history.
     *
     * @param payloads by serial
     * @param startMillis when the read, or the backup, began
     */
    synchronized void audit(Rule rule, String channel, Map<Long, String> payloads, long startMillis, long endMillis) {
        long ageMillis = SoakCluster.RETENTION.toMillis();
        payloads.forEach((serial, json) -> {
            identify(channel, serial, json);
            Sent message = messages(channel).get(serial);
            if (message != null && message.receiptMillis != 0) {
                findings.check(
                        Rule.TIMED,
                        startMillis - message.receiptMillis <= ageMillis + EXPIRY_MILLIS_MAX,
                        () -> message + " has not expired");
            }
        });
        for (Sent message : messages(channel).values()) {
            // A change goes with its message.
            long bornMillis = Objects.requireNonNullElse(message.target, message).sentMillis;
            if (message.receiptMillis != 0
                    && message.receiptMillis < startMillis
                    && endMillis - bornMillis < ageMillis - CLOCK_MILLIS
                    && !message.mayBeGone()) {
                findings.check(rule, payloads.containsKey(message.serial), () -> message + " is missing");
            }
        }
    }

    /** Whether every publish has its receipt, and every reader has all that it must get. */
    synchronized boolean isSettled() {
        return sent.stream()
                .allMatch(message -> message.receiptMillis != 0
                        && seen.keySet().stream().allMatch(reader -> hasOrMayLack(reader, message)));
    }

    /** The checks that need all receipts and deliveries. */
    synchronized void finish() {
        Map<List<String>, Long> lastSerials = new HashMap<>();
        for (Sent message : sent) {
            findings.check(Rule.NO_FAILURE, message.receiptMillis != 0, () -> message + " has no receipt");
            if (message.receiptMillis != 0) {
                Long before = lastSerials.put(List.of(message.client, message.channel), message.serial);
                findings.check(
                        Rule.CLIENT_ORDER,
                        before == null || before < message.serial,
                        () -> message + " overtook #" + before);
                seen.keySet()
                        .forEach(reader -> findings.check(
                                reader.rule, hasOrMayLack(reader, message), () -> reader.name + " missed " + message));
            }
        }
        channels.forEach((channel, messages) -> {
            findings.check(
                    Rule.ONE_ORDER,
                    messages.isEmpty() || messages.lastKey() == messages.size(),
                    () -> channel + " has unused serials");
            seen.keySet()
                    .forEach(reader -> findings.check(
                            Rule.COMMITTED,
                            seenBy(reader, channel).length() <= messages.size() + 1,
                            () -> reader.name + " got more of " + channel + " than was published"));
        });
    }

    synchronized int publishes() {
        return sent.size();
    }

    /** Of the receipts since the last call. */
    synchronized double takeP99Millis() {
        double p99 = latencies.isEmpty() ? 0 : Quantiles.percentiles().index(99).compute(latencies);
        latencies.clear();
        return p99;
    }

    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (JacksonException malformed) {
            return JSON.createObjectNode().put("id", -1);
        }
    }

    private void identify(String channel, long serial, String json) {
        JsonNode payload = parse(json);
        if (!payload.has("id")) {
            Sent known = messages(channel).get(serial);
            findings.check(Rule.COMMITTED, known == null || known.text == null, () -> known + " has lost its payload");
            return;
        }
        int id = payload.path("id").asInt(0);
        boolean published = id >= 0
                && id < sent.size()
                && sent.get(id).channel.equals(channel)
                && payload.path("text").asString("").equals(sent.get(id).text);
        findings.check(Rule.COMMITTED, published, () -> channel + " #" + serial + " was not published like this");
        if (published) {
            place(sent.get(id), serial);
        }
    }

    private void place(Sent message, long serial) {
        findings.check(
                Rule.ONCE, message.serial == 0 || message.serial == serial, () -> message + " is also #" + serial);
        message.serial = serial;
        Sent first = messages(message.channel).computeIfAbsent(serial, _ -> message);
        findings.check(Rule.ONE_ORDER, first.id == message.id, () -> message + " is also " + first);
    }

    private boolean hasOrMayLack(Reader reader, Sent message) {
        return message.mayBeGone() || seenBy(reader, message.channel).get((int) message.serial);
    }

    private NavigableMap<Long, Sent> messages(String channel) {
        return channels.computeIfAbsent(channel, _ -> new TreeMap<>());
    }

    private BitSet seenBy(Reader reader, String channel) {
        return Objects.requireNonNull(seen.get(reader)).computeIfAbsent(channel, _ -> new BitSet());
    }
}
