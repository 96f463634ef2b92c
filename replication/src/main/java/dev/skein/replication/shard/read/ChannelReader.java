package dev.skein.replication.shard.read;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.proto.node.v1.FoldedView;
import dev.skein.proto.node.v1.ReadFoldedRequest;
import dev.skein.proto.node.v1.ReadFoldedResponse;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.proto.node.v1.ReadUnreadRequest;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.DumpedMessage;
import dev.skein.replication.ListedChannel;
import dev.skein.replication.ShardExport;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.change.UnreadCounter;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.Lineage;
import dev.skein.replication.shard.channel.ReadableMessages;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.room.RoomRows;
import dev.skein.replication.shard.room.RoomTable;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.LoadGuard;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreReader;
import dev.skein.replication.store.StoreView;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.SectionView;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads channels, from any thread. Each answer comes from one view of the store, so that head, index and progress belong
 * together whatever apply writes meanwhile. The messages themselves come from the log; a view may be older than what retention has
 * let go of since, so a missing entry counts only when a fresh view still needs it.
 */
public final class ChannelReader {

    private static final int ATTEMPTS = 3;
    private static final int REACTION_NAMES_MAX = 512;

    private final ShardStore store;
    private final StoredEntries entries;
    private final TimeSource time;
    private final LoadGuard guard;
    private final RecentPages recentPages = new RecentPages();

    /** By hash: the index has no text. */
    private final Cache<Long, String> reactionNames = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(REACTION_NAMES_MAX)
            .build();

    public ChannelReader(ShardStore store, EntrySource entries, TimeSource time, LoadGuard guard) {
        this.store = store;
        this.entries = new StoredEntries(entries);
        this.time = time;
        this.guard = guard;
    }

    public ChannelExtent extent(String channel) {
        try (StoreView view = guard.view(store)) {
            Progress progress = Progress.of(view);
            ChannelHead head = ChannelHead.of(view, progress, channel);
            return Lineage.extent(view, progress, head);
        }
    }

    public Map<String, ListedChannel> channels(String prefix, String after, int max) {
        Map<String, ListedChannel> found = new LinkedHashMap<>();
        try (StoreView view = guard.view(store);
                Cursor heads =
                        view.ascending(after.isEmpty() ? Keys.heads(prefix) : Keys.head(after), Keys.end(Keys.HEADS))) {
            while (found.size() < max && heads.next()) {
                String channel = Keys.headChannel(heads.key());
                if (!channel.startsWith(prefix)) {
                    break;
                }
                if (!channel.equals(after)) {
                    ChannelHead head = ChannelHead.read(channel, heads.value());
                    found.put(channel, new ListedChannel(head.firstReadable(), head.lastSerial, head.bytes()));
                }
            }
        }
        return found;
    }

    public long countReadable(String channel, long first, long last) {
        try (StoreView view = guard.view(store)) {
            long nowMillis = Math.max(time.wallMillis(), Progress.of(view).logTime);
            return ReadableMessages.count(view, head(view, channel), first, last, nowMillis);
        }
    }

    public ChannelPage read(ChannelQuery query) {
        return fromView(view -> new PageReader(view, entries, query, time.wallMillis()).read());
    }

    public ReadFoldedResponse readFolded(ReadFoldedRequest request) {
        if (!RecentPages.isForNewestPage(request)) {
            return readFolded(request, reader -> reader.readPage(null));
        }
        try (RecentPages.Read recent = recentPages.begin(request)) {
            return readFolded(request, recent::page);
        }
    }

    private ReadFoldedResponse readFolded(ReadFoldedRequest request, Function<FoldedReader, FoldedPage> page) {
        return fromView(view -> {
            FoldedReader reader = new FoldedReader(view, entries, reactionNames, request, time.wallMillis());
            return reader.respond(page.apply(reader));
        });
    }

    /** See {@link dev.skein.replication.ShardReplica#readFoldedFromMemory}. */
    public Optional<ReadFoldedResponse> readFoldedFromMemory(ReadFoldedRequest request) {
        boolean isForNobody = request.getPage().getUser().isEmpty()
                && request.getViewersList().stream().allMatch(String::isEmpty);
        return Optional.ofNullable(
                        isForNobody && RecentPages.isForNewestPage(request) ? recentPages.current(request) : null)
                .map(page -> ReadFoldedResponse.newBuilder()
                        .setPage(page.shared())
                        .addAllViews(Collections.nCopies(request.getViewersCount(), FoldedView.getDefaultInstance()))
                        .build());
    }

    /** Apply must report every change to it. */
    public RecentPages recentPages() {
        return recentPages;
    }

    public List<UnreadCount> countUnread(ReadUnreadRequest request) {
        return fromView(view -> {
            Progress progress = Progress.of(view);
            progress.advanceTime(time.wallMillis());
            UnreadCounter counter = new UnreadCounter(
                    view,
                    progress,
                    request.getChannels().getUser(),
                    request.getUnreadMax(),
                    query -> new PageReader(view, entries, query, progress.logTime).read());
            return request.getChannels().getChannelsList().stream()
                    .map(counter::count)
                    .toList();
        });
    }

    public ReadRoomsResponse readRooms(ReadRoomsRequest request) {
        return fromView(view -> new RoomReader(view, entries, request, time.wallMillis()).read());
    }

    /** Whether the rooms of a section let its author write now. */
    public boolean admits(SectionView section) {
        return !section.byUser()
                || fromView(view -> {
                    Progress progress = Progress.of(view);
                    progress.advanceTime(time.wallMillis());
                    return RoomTable.denial(new RoomRows(view), section, progress) == null;
                });
    }

    private <T> T fromView(Function<StoreView, T> read) {
        for (int attempt = 1; ; attempt++) {
            try (StoreView view = guard.view(store)) {
                return read.apply(view);
            } catch (EntryMissingException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    public void dump(Consumer<DumpedMessage> rows) {
        try (StoreView view = guard.view(store);
                Cursor heads = view.ascending(Keys.start(Keys.HEADS), Keys.end(Keys.HEADS))) {
            Dump dump = new Dump(this, view, rows);
            while (heads.next()) {
                String channel = Keys.headChannel(heads.key());
                dump.channel(ChannelHead.read(channel, heads.value()));
            }
        }
    }

    /** See {@link dev.skein.replication.ShardReplica#export}. */
    public ShardExport export(long afterIndex, long idsSinceMillis) {
        return new ExportReader(() -> guard.view(store), entries, time, afterIndex, idsSinceMillis);
    }

    /** Reads the same state in log order. */
    public LogScanner newScanner() {
        return new LogScanner(() -> guard.view(store), entries, time);
    }

    public OptionalLong oldestRetainedMillis() {
        try (StoreView view = guard.view(store);
                Cursor runs = retained(view, 0)) {
            if (!runs.next()) {
                return OptionalLong.empty();
            }
            return OptionalLong.of(EntryRuns.timeMillis(runs.value()));
        }
    }

    public boolean holdsMessages(IndexRange entries) {
        try (StoreView view = guard.view(store);
                Cursor rows = retained(view, entries.from())) {
            while (rows.next() && Keys.number(rows.key()) <= entries.to()) {
                for (EntryRuns.Name run : EntryRuns.read(rows.value()).runs()) {
                    if (Gaps.isReadable(view, head(view, run.channel()), run)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** A run's messages as the log has them now, which is what a dump is to show; null when retention took the run since the view was taken. */
    @Nullable
    RunMessages messages(String channel, Run run) {
        try {
            return RunMessages.read(entries::fromLog, ChannelKey.of(channel), run);
        } catch (EntryMissingException e) {
            try (StoreView now = guard.view(store)) {
                if (!Gaps.isReadable(now, head(now, channel), run.firstSerial())) {
                    return null;
                }
            }
            throw e;
        }
    }

    /** Starts behind what the sweep has passed, rather than walking over its tombstones. */
    public static Cursor retained(StoreReader view, long from) {
        long start = Math.max(from, Progress.of(view).trimmedBelow);
        return view.ascending(Keys.numbered(Keys.ENTRIES, start), Keys.end(Keys.ENTRIES));
    }

    private static ChannelHead head(StoreView view, String channel) {
        return ChannelHead.read(channel, view.get(Keys.head(channel)));
    }
}
