package dev.skein.replication.shard.letter;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.skein.proto.replication.v1.IndexedLetter;
import dev.skein.proto.replication.v1.LetterOrigin;
import dev.skein.proto.replication.v1.LetterRef;
import dev.skein.proto.replication.v1.LetterRoute;
import dev.skein.proto.replication.v1.LetterSummary;
import dev.skein.proto.replication.v1.LetterWatch;
import dev.skein.proto.replication.v1.RemovedRange;
import dev.skein.replication.consumer.ShardLetters;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The keys of the dead-letter tables, whose second byte is the kind of row, and how their rows are read. */
final class LetterRows {

    static final byte[] SUMMARY = key('s');
    static final byte[] WATCHES = key('w');
    static final byte[] PENDING = key('p');
    static final byte[] ROUTES = key('r');
    static final byte[] EXPIRIES = key('x');

    private LetterRows() {}

    /** To a {@link LetterWatch}. */
    static byte[] watch(LetterWatch watch) {
        LetterOrigin origin = watch.getOrigin();
        LetterRef letter = watch.getLetter();
        return key(
                'w',
                origin.getChannel(),
                origin.getSerial(),
                letter.getChannel(),
                watch.getLetterGeneration(),
                letter.getId());
    }

    /** The prefix of a message's watches. */
    static byte[] watches(String channel, long serial) {
        return key('w', channel, serial);
    }

    /** To the watched {@link LetterOrigin} with this message key. */
    static byte[] keyed(String channel, ByteString hash) {
        return key('k', channel, hash);
    }

    /** To a {@link RemovedRange}. */
    static byte[] pending(long ordinal) {
        return key('p', ordinal);
    }

    /** To a {@link RemovedRange}. */
    static byte[] recent(String channel, long lastSerial, long ordinal) {
        return key('t', channel, lastSerial, ordinal);
    }

    /** To a key of {@link #recent}. */
    static byte[] recentSlot(long slot) {
        return key('o', slot);
    }

    /** To a {@link LetterRoute}. */
    static byte[] route(LetterRoute route) {
        return key('r', route.getChannel(), route.getSource(), route.getSourceEpoch());
    }

    /** To an {@link IndexedLetter}. */
    static byte[] letter(LetterRoute route, long serial) {
        return key('l', route.getChannel(), route.getSource(), route.getSourceEpoch(), serial);
    }

    /** To a {@link LetterRef}. An id has a second serial only if its publish was repeated after seven days. */
    static byte[] id(LetterRef letter, long serial) {
        return key('i', letter.getChannel(), letter.getId(), serial);
    }

    /** To an {@link IndexedLetter} without origins. */
    static byte[] expiry(long millis, LetterRef letter) {
        return key('x', millis, letter.getChannel(), letter.getSerial());
    }

    /** Past all rows of a kind. */
    static byte[] end(byte[] kind) {
        return key((char) (kind[1] + 1));
    }

    static LetterSummary summary(StoreReader view) {
        return get(view, SUMMARY, LetterSummary.parser()).orElse(LetterSummary.getDefaultInstance());
    }

    static List<IndexedLetter> letters(StoreReader view, LetterRoute route, long after, long through) {
        return list(
                view, letter(route, after + 1), letter(route, through + 1), IndexedLetter.parser(), ShardLetters.PAGE);
    }

    static boolean covers(RemovedRange range, LetterOrigin origin) {
        return range.getFirstSerial() <= origin.getSerial()
                && origin.getSerial() <= range.getLastSerial()
                && origin.getTimeMs() < range.getBeforeTimeMs();
    }

    static <T> Optional<T> get(StoreReader view, byte[] key, Parser<T> parser) {
        return Optional.ofNullable(view.get(key)).map(row -> parse(parser, row));
    }

    static <T> List<T> list(StoreReader view, byte[] from, byte[] to, Parser<T> parser, int max) {
        return Arrays.compareUnsigned(from, to) < 0
                ? take(view.ascending(from, to), parser, row -> true, max)
                : List.of();
    }

    /** Reads up to {@code max} wanted rows, and closes the cursor. */
    static <T> List<T> take(Cursor cursor, Parser<T> parser, Predicate<T> wanted, int max) {
        try (cursor) {
            List<T> rows = new ArrayList<>();
            while (rows.size() < max && cursor.next()) {
                T row = parse(parser, cursor.value());
                if (wanted.test(row)) {
                    rows.add(row);
                }
            }
            return rows;
        }
    }

    private static <T> T parse(Parser<T> parser, byte[] row) {
        try {
            return parser.parseFrom(row);
        } catch (InvalidProtocolBufferException corrupt) {
            throw new StateBrokenException("a row of the dead-letter tables cannot be read", corrupt);
        }
    }

    /** Numbers are big-endian, and names end with a zero byte. */
    private static byte[] key(char kind, Object... parts) {
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        key.write(Keys.LETTERS);
        key.write(kind);
        for (Object part : parts) {
            if (part instanceof Long number) {
                key.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
            } else if (part instanceof ByteString bytes) {
                key.writeBytes(bytes.toByteArray());
            } else {
                key.writeBytes((part + "\0").getBytes(StandardCharsets.UTF_8));
            }
        }
        return key.toByteArray();
    }
}
