package dev.skein.replication.nodelog.segmented;

import dev.skein.replication.nodelog.LogRecord;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** Records for tests: each says its index. */
public final class Records {

    private Records() {}

    static List<LogRecord> data(long from, long to, long term) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(index -> LogRecord.data(index, term, ("index " + index).getBytes(StandardCharsets.UTF_8)))
                .toList();
    }

    public static List<LogRecord> sized(long from, long to, long term, int bytes) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(index -> LogRecord.data(index, term, filled(index, bytes)))
                .toList();
    }

    public static byte[] filled(long index, int bytes) {
        byte[] payload = new byte[bytes];
        Arrays.fill(payload, (byte) (index * 31 + 1));
        return payload;
    }

    static String text(Optional<LogRecord> record) {
        return StandardCharsets.UTF_8
                .decode(record.orElseThrow().payload().duplicate())
                .toString();
    }
}
