package dev.skein.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.skein.client.BlockingClient;
import dev.skein.client.Change;
import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * What earlier runs have put into a room, read from its history. Each imported message and change has an id that begins
 * with a hash of its source, so a run needs no state of its own to resume.
 */
final class ImportedSoFar {

    private static final int HASH_DIGITS = 32;

    /** A room can be deleted and imported again while its shard still remembers the ids of the first run. */
    private final String run = Long.toHexString(ThreadLocalRandom.current().nextLong());

    private final Map<String, Long> serials = new HashMap<>();

    private long messages;

    long lastSerial;
    Instant newest = Instant.EPOCH;

    /** Somebody has written to the room, or has changed it since an import began. */
    boolean isInUse;

    ImportedSoFar(BlockingClient client, String channel) {
        for (var query = Optional.of(HistoryQuery.oldestFirst(channel).withLimit(HistoryQuery.LIMIT_MAX));
                query.isPresent(); ) {
            HistoryPage page = client.history(query.get());
            page.messages().forEach(this::note);
            lastSerial = page.extent().lastSerial();
            query = isInUse && serials.isEmpty() ? Optional.empty() : page.next();
        }
    }

    boolean isEmpty() {
        return serials.isEmpty();
    }

    /** Null if it is not there. */
    @Nullable
    Long serialOf(String source) {
        return serials.get(hash(source));
    }

    void add(String messageId, long serial) {
        serials.put(messageId.substring(0, HASH_DIGITS), serial);
        messages++;
    }

    /** Without changes. */
    long messages() {
        return messages;
    }

    String messageId(String source) {
        return hash(source) + "." + run;
    }

    private void note(Message message) {
        messages += message.change().isPresent() ? 0 : 1;
        if (message.imported()) {
            message.messageId()
                    .filter(id -> id.length() > HASH_DIGITS)
                    .ifPresent(id -> serials.put(id.substring(0, HASH_DIGITS), message.serial()));
            newest = message.change().isPresent() ? newest : message.time();
        } else {
            isInUse |= message.change()
                    .map(change -> change.kind() != Change.Kind.READ && !serials.isEmpty())
                    .orElse(true);
        }
    }

    private static String hash(String source) {
        return HexFormat.of()
                .formatHex(Hashing.sha256().hashString(source, UTF_8).asBytes(), 0, HASH_DIGITS / 2);
    }
}
