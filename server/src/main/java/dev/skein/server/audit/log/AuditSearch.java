package dev.skein.server.audit.log;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.AuditRecord;
import dev.skein.proto.admin.v1.ReadAuditRequest;
import dev.skein.proto.admin.v1.ReadAuditResponse;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Collects one page of the newest matching records from entries in any order. Not thread-safe. */
final class AuditSearch {

    private static final int LIMIT_DEFAULT = 100;
    private static final int LIMIT_MAX = 500;
    /** Bounds a response whose records are all long. */
    private static final int PAGE_BYTES_MAX = 512 << 10;

    private record Key(long timeMs, String id) {

        static final Comparator<Key> ORDER =
                Comparator.comparingLong(Key::timeMs).thenComparing(Key::id);

        static Key of(AuditRecord record) {
            return new Key(record.getTimeMs(), record.getId());
        }

        static Key parse(String token) {
            Checks.check(
                    token.matches("\\d{1,18}/[0-9a-f-]{1,40}"),
                    "page_token",
                    Printable.excerpt(token),
                    "the token of the previous page");
            int slash = token.indexOf('/');
            return new Key(Long.parseLong(token.substring(0, slash)), token.substring(slash + 1));
        }
    }

    private final ReadAuditRequest request;
    private final int limit;
    /** Exclusive. */
    private final Key end;
    /** One more than the limit at most, which tells that another page follows. */
    private final NavigableMap<Key, AuditRecord> found = new TreeMap<>(Key.ORDER);

    /** @throws IllegalArgumentException naming the field that is wrong */
    AuditSearch(ReadAuditRequest request) {
        Checks.check(
                request.getLimit() >= 0 && request.getLimit() <= LIMIT_MAX,
                "limit",
                request.getLimit(),
                "1 to " + LIMIT_MAX);
        this.request = request;
        this.limit = request.getLimit() == 0 ? LIMIT_DEFAULT : request.getLimit();
        this.end = request.getPageToken().isEmpty()
                ? new Key(request.getUntilMs() == 0 ? Long.MAX_VALUE : request.getUntilMs(), "")
                : Key.parse(request.getPageToken());
    }

    /** Whether records of this period can still change the page. */
    boolean needs(long oldestMs, long newestMs) {
        long floor = found.size() > limit ? found.firstKey().timeMs() : request.getSinceMs();
        return newestMs >= floor && oldestMs <= end.timeMs();
    }

    void offer(AuditRecord record) {
        Key key = Key.of(record);
        if (key.timeMs() >= request.getSinceMs() && Key.ORDER.compare(key, end) < 0 && matches(record)) {
            // Only the end of an action has a result, and it replaces the beginning.
            found.merge(key, record, (one, other) -> one.getResult().isEmpty() ? other : one);
            if (found.size() > limit + 1) {
                found.pollFirstEntry();
            }
        }
    }

    ReadAuditResponse.Builder page() {
        ReadAuditResponse.Builder page = ReadAuditResponse.newBuilder();
        long bytes = 0;
        for (AuditRecord record : found.descendingMap().values()) {
            if (page.getRecordsCount() == limit || bytes >= PAGE_BYTES_MAX) {
                AuditRecord last = page.getRecords(page.getRecordsCount() - 1);
                return page.setNextPageToken(last.getTimeMs() + "/" + last.getId());
            }
            page.addRecords(record);
            bytes += record.getSerializedSize();
        }
        return page;
    }

    private boolean matches(AuditRecord record) {
        return (request.getActor().isEmpty() || request.getActor().equals(record.getActor()))
                && (request.getNamespace().isEmpty() || request.getNamespace().equals(record.getNamespace()))
                && isOrBegins(record.getAction(), request.getAction(), '.')
                && isOrBegins(record.getTarget(), request.getTarget(), ':');
    }

    private static boolean isOrBegins(String value, String wanted, char separator) {
        return wanted.isEmpty() || value.equals(wanted) || value.startsWith(wanted + separator);
    }
}
