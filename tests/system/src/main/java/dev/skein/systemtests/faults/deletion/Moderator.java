package dev.skein.systemtests.faults.deletion;

import static dev.skein.client.BlockingClient.await;

import dev.skein.client.Deletion;
import dev.skein.client.DeletionResult;
import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PublishOptions;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.local.check.DeletionsHold;
import dev.skein.local.check.DeletionsHold.Evidence;
import dev.skein.local.check.DeletionsHold.Item;
import dev.skein.local.check.DeletionsHold.Reading;
import dev.skein.local.check.DeletionsHold.Removal;
import dev.skein.local.check.DeletionsHold.Stored;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Publishes to four channels of its own and removes messages from them: by deletion with a notice, by purge, by key and
 * by expiry. After each deletion it reads the range in another region. One thread calls it.
 */
final class Moderator {

    private static final int BATCH = 6;
    private static final int KEYS = 3;
    private static final int PURGE_EVERY = 5;
    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(2);
    /** Expiry follows log time, which lags while a shard has no leader. */
    private static final Duration EXPIRY_SLACK = Duration.ofSeconds(20);

    private final String prefix;
    private final SkeinClient client;
    private final SkeinClient elsewhere;
    private final Evidence evidence;
    private final Payloads payloads;
    private final Random random;
    /** The first serial of each batch. */
    private final List<Long> batches = new ArrayList<>();

    private final Map<String, Long> latestOfKey = new HashMap<>();
    private long purgedBefore = 1;
    private int turns;

    /** @param evidence has thread-safe lists */
    Moderator(
            String region,
            SkeinClient client,
            SkeinClient elsewhere,
            Evidence evidence,
            Payloads payloads,
            Random random) {
        this.prefix = Deleting.NAMESPACE + ":" + region;
        this.client = client;
        this.elsewhere = elsewhere;
        this.evidence = evidence;
        this.payloads = payloads;
        this.random = random;
    }

    List<String> channels() {
        return Stream.of(".deleted", ".purged", ".keyed", ".expiring")
                .map(prefix::concat)
                .toList();
    }

    /** @throws SkeinException if a call fails, as it may under faults */
    void turn() {
        turns++;
        delete(prefix + ".deleted");
        purge(prefix + ".purged");
        supersede(prefix + ".keyed");
        expire(prefix + ".expiring");
    }

    /** The messages of a batch share a log entry, of which only some bytes are erased. */
    private void delete(String channel) {
        batches.add(publish(
                channel,
                Stream.generate(payloads::next)
                        .limit(BATCH)
                        .map(OutgoingMessage::of)
                        .toList()));
        int offset = random.nextInt(BATCH);
        long first = batches.get(random.nextBoolean() ? batches.size() - 1 : random.nextInt(batches.size())) + offset;
        long last = first + random.nextInt(Math.min(3, BATCH - offset));
        String notice = payloads.next();
        Deletion deletion = Deletion.of(channel, first, last).withNotice(OutgoingMessage.of(notice));
        DeletionResult result = removing(
                channel, first, last, notice, () -> await(client.deletions().delete(deletion)));
        result.noticeSerial().ifPresent(serial -> evidence.stored().add(new Stored(channel, serial, notice)));
        read(channel, Math.max(1, first - 2));
    }

    private void purge(String channel) {
        long serial = publish(channel, List.of(OutgoingMessage.of(payloads.next())));
        if (turns % PURGE_EVERY == 0) {
            removing(
                    channel,
                    purgedBefore,
                    serial - 1,
                    "",
                    () -> await(client.deletions().delete(Deletion.purgeBefore(channel, serial))));
            purgedBefore = serial;
            read(channel, Math.max(1, serial - PURGE_EVERY));
        }
    }

    private void supersede(String channel) {
        String key = "key-" + random.nextInt(KEYS);
        long earlier = latestOfKey.getOrDefault(key, 0L);
        OutgoingMessage message = OutgoingMessage.of(payloads.next()).withKey(key);
        latestOfKey.put(
                key, removing(channel, Math.max(1, earlier), earlier, "", () -> publish(channel, List.of(message))));
    }

    private void expire(String channel) {
        long possible = System.nanoTime();
        long serial =
                publish(channel, List.of(OutgoingMessage.of(payloads.next()).withTimeToLive(TIME_TO_LIVE)));
        long certain = System.nanoTime() + TIME_TO_LIVE.plus(EXPIRY_SLACK).toNanos();
        evidence.removals().add(new Removal(channel, serial, serial, "", possible, certain));
    }

    /** Returns the first serial. */
    private long publish(String channel, List<OutgoingMessage> messages) {
        List<Receipt> receipts = await(client.publish(channel, messages, PublishOptions.defaults()));
        for (int i = 0; i < messages.size(); i++) {
            evidence.stored()
                    .add(new Stored(
                            channel,
                            receipts.get(i).serial(),
                            messages.get(i).payload().utf8()));
        }
        return receipts.get(0).serial();
    }

    /** Makes a call that removes a range, and records it whatever its outcome. */
    private <T> T removing(String channel, long first, long last, String notice, Supplier<T> call) {
        long possible = System.nanoTime();
        long certain = DeletionsHold.NEVER;
        try {
            T result = call.get();
            certain = System.nanoTime();
            return result;
        } finally {
            evidence.removals().add(new Removal(channel, first, last, notice, possible, certain));
        }
    }

    private void read(String channel, long from) {
        long began = System.nanoTime();
        HistoryPage page = await(elsewhere.history(
                HistoryQuery.oldestFirst(channel).withFrom(from).withLimit(2 * BATCH)));
        List<Item> items = Stream.concat(
                        page.messages().stream().map(Follower::item),
                        page.gaps().stream().map(Follower::item))
                .sorted(Comparator.comparingLong(Item::first))
                .toList();
        String reader = "a history read at " + elsewhere.stats().node().orElse("a node");
        evidence.readings().add(new Reading(reader, channel, began, System.nanoTime(), items, false));
    }
}
