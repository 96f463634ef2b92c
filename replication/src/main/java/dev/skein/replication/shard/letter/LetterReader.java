package dev.skein.replication.shard.letter;

import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.IndexedLetter;
import dev.skein.proto.replication.v1.LetterRoute;
import dev.skein.proto.replication.v1.LetterSummary;
import dev.skein.proto.replication.v1.LetterWatch;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.proto.replication.v1.RemovedRange;
import dev.skein.replication.consumer.ShardLetters;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.LoadGuard;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreReader;
import dev.skein.replication.store.StoreView;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the dead-letter tables as the last finished batch left them. Thread-safe. */
public record LetterReader(ShardStore store, LoadGuard guard, TimeSource time) implements ShardLetters {

    /**
     * Completes the preview of a removal that finds only trimmed messages with the last of them that has a letter.
     * Clients limit a purge to the serials of its preview, and would otherwise spare the letters.
     */
    public static RemovalResult preview(
            StoreReader view, Removal removal, ChannelHead head, RemovalResult.Builder result) {
        RemovedRange range = WatchTable.range(removal, head.lastSerial, Progress.of(view).logTime);
        if (result.getLastSerial() == 0 && range.getFirstSerial() <= range.getLastSerial()) {
            for (LetterWatch last : covered(view.descending(start(range), end(range)), range, 1)) {
                result.setFirstSerial(last.getOrigin().getSerial())
                        .setLastSerial(last.getOrigin().getSerial());
            }
        }
        return result.build();
    }

    @Override
    public LetterSummary summary() {
        return read(LetterRows::summary);
    }

    @Override
    public long nowMillis() {
        return time.wallMillis();
    }

    @Override
    public List<RemovedRange> pending(long after) {
        return read(view -> LetterRows.list(
                view, LetterRows.pending(after + 1), LetterRows.end(LetterRows.PENDING), RemovedRange.parser(), PAGE));
    }

    @Override
    public List<LetterWatch> watches(@Nullable RemovedRange range, @Nullable LetterWatch after) {
        byte[] first = range == null ? LetterRows.WATCHES : start(range);
        byte[] from = after == null ? first : Keys.after(LetterRows.watch(after));
        return read(view -> range == null
                ? LetterRows.list(view, from, LetterRows.end(LetterRows.WATCHES), LetterWatch.parser(), PAGE)
                : covered(view.ascending(from, end(range)), range, PAGE));
    }

    @Override
    public List<LetterRoute> routes() {
        return read(view -> LetterRows.list(
                view, LetterRows.ROUTES, LetterRows.end(LetterRows.ROUTES), LetterRoute.parser(), Integer.MAX_VALUE));
    }

    @Override
    public List<IndexedLetter> letters(LetterRoute route, long after, long through) {
        return read(view -> LetterRows.letters(view, route, after, through));
    }

    private static List<LetterWatch> covered(Cursor watches, RemovedRange range, int max) {
        return LetterRows.take(
                watches, LetterWatch.parser(), watch -> LetterRows.covers(range, watch.getOrigin()), max);
    }

    private static byte[] start(RemovedRange range) {
        return LetterRows.watches(range.getChannel(), range.getFirstSerial());
    }

    private static byte[] end(RemovedRange range) {
        return LetterRows.watches(range.getChannel(), range.getLastSerial() + 1);
    }

    private <T> T read(Function<StoreReader, T> read) {
        try (StoreView view = guard.view(store)) {
            return read.apply(view);
        }
    }
}
