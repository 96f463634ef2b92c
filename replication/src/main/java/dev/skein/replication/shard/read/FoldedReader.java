package dev.skein.replication.shard.read;

import com.google.common.cache.Cache;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.ReactionTotal;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.node.v1.FoldedView;
import dev.skein.proto.node.v1.ReadFoldedRequest;
import dev.skein.proto.node.v1.ReadFoldedResponse;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.FoldedViews;
import dev.skein.replication.TailMessage;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.replication.shard.change.ChangeRows;
import dev.skein.replication.shard.change.Located;
import dev.skein.replication.shard.change.Original;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.Lineage;
import dev.skein.replication.shard.room.RoomRows;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.FoldedQueries;
import dev.skein.wire.JsonEscapes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of folded history from one view of the state. It reads one row for each message, and from the log the
 * message, its last edit and the appends after that. Earlier edits, reactions and markers cost nothing.
 */
final class FoldedReader {
    /** Expired messages, appends and names of reactions that a page may read. Reached: the page ends. */
    private static final int EXTRA_READS_MAX = 2_048;

    /** Bytes that a page may read, among them replaced payloads and the headers of appends. Reached: the page ends. */
    private static final int READ_BYTES_MAX = 4 << 20;

    private final StoreReader view;
    private final StoredEntries entries;
    private final Cache<Long, String> reactionNames;
    private final FoldedHistoryRequest request;
    private final ChannelKey channel;
    private final Progress progress;
    private final ChannelHead head;
    private final ChangeRows rows;
    private final NavigableMap<Long, FoldedMessage> messages = new TreeMap<>();
    private final long firstSerial;
    private final List<String> viewers;
    private final List<Long> serials;
    private final boolean isKept;

    /** By serial, what each reaction total of a message stands for. */
    private final Map<Long, List<Long>> reactionHashes = new TreeMap<>();

    private final Map<Long, FoldedPage.Folded> bySerial = new HashMap<>();
    private Map<Long, FoldedPage.Folded> known = Map.of();
    private boolean isLasting = true;

    private long bytesLeft;
    private int extraReads;
    private long readBytes;

    // The slice that was read last for an original, which often holds the next one too.
    private long sliceSerial;
    private @Nullable LongFunction<PlacedMessage> slice;

    @SuppressWarnings("ArrayRecordComponent") // Nothing compares these records.
    private record Row(byte[] bytes, Original original) {}

    FoldedReader(
            StoreReader view,
            StoredEntries entries,
            Cache<Long, String> reactionNames,
            ReadFoldedRequest wanted,
            long wallMillis) {
        this.view = view;
        this.entries = entries;
        this.reactionNames = reactionNames;
        this.request = wanted.getPage();
        this.bytesLeft = wanted.getBytesMax();
        this.channel = ChannelKey.of(request.getChannel());
        this.progress = Progress.of(view);
        this.head = ChannelHead.of(view, progress, request.getChannel());
        this.rows = new ChangeRows(view, head);
        this.viewers = wanted.getViewersList();
        this.serials = wanted.getSerialsList();
        this.firstSerial = Math.max(wanted.getFirstSerial(), head.firstReadable());
        this.isKept = RecentPages.isForNewestPage(wanted);
        progress.advanceTime(wallMillis);
    }

    long appliedIndex() {
        return progress.index;
    }

    /** Adds what the viewers see of a page that is right for this view. */
    ReadFoldedResponse respond(FoldedPage page) {
        ReadFoldedResponse.Builder response = ReadFoldedResponse.newBuilder()
                .setPage(FoldedViews.apply(page.shared(), viewOf(request.getUser(), page.reactions())));
        viewers.forEach(viewer -> response.addViews(viewOf(viewer, page.reactions())));
        return response.build();
    }

    /** @param earlier a page of the channel whose messages need not be read again, unless they have changed */
    FoldedPage readPage(@Nullable FoldedPage earlier) {
        if (earlier != null && earlier.shared().getPosition().getEpoch() == progress.epoch()) {
            known = earlier.folded();
        }
        FoldedHistoryResponse shared = readMessages();
        List<ChangeRows.Reaction> reactions = new ArrayList<>();
        reactionHashes.forEach(
                (serial, hashes) -> hashes.forEach(hash -> reactions.add(new ChangeRows.Reaction(serial, hash))));
        return new FoldedPage(shared, reactions, bySerial, isLasting);
    }

    private FoldedHistoryResponse readMessages() {
        FoldedHistoryResponse.Builder page = FoldedHistoryResponse.newBuilder();
        long last = request.getBefore() == 0 ? head.lastSerial : Math.min(head.lastSerial, request.getBefore() - 1);
        if (!serials.isEmpty()) {
            readNamed();
        } else if (request.getPinned()) {
            setBefore(page, readPinned(last));
        } else if (request.hasAfter()) {
            setAfter(page, readNewer(Math.max(firstSerial, request.getAfter() + 1), request.getLimit()));
        } else {
            if (FoldedQueries.hasAnchor(request)) {
                long start = new AnchorSearch(rows, request, firstSerial).start();
                setAfter(page, readNewer(start, request.getLimit() - request.getLimit() / 2));
                page.setAnchor(messages.isEmpty() ? 0 : messages.firstKey());
                last = Math.min(last, start - 1);
            }
            setBefore(page, readOlder(last));
        }
        return page.addAllMessages(messages.values())
                .setPosition(Lineage.position(progress.epoch(), head.lastSerial))
                .build();
    }

    private void setBefore(FoldedHistoryResponse.Builder page, long next) {
        page.setBefore(next < firstSerial ? 0 : next + 1);
    }

    private static void setAfter(FoldedHistoryResponse.Builder page, long next) {
        if (next != 0) {
            page.setAfter(next - 1);
        }
    }

    /** Fills the page downwards from a serial. Returns the highest serial that it has no space for, or 0. */
    private long readOlder(long last) {
        long next = readLabelled(rows.originals(request.getThread(), firstSerial, last, false), request.getLimit());
        long lastUnlabelled = Math.min(last, head.firstLabelled() - 1);
        boolean hasUnlabelled = request.getThread() == 0 && lastUnlabelled >= firstSerial;
        return next == 0 && hasUnlabelled ? readUnlabelled(lastUnlabelled, true, request.getLimit()) : next;
    }

    /** The same upwards, until the page has so many messages. */
    private long readNewer(long first, int size) {
        long next = request.getThread() == 0 && first < head.firstLabelled() ? readUnlabelled(first, false, size) : 0;
        return next != 0 && next < head.firstLabelled()
                ? next
                : readLabelled(rows.originals(request.getThread(), first, head.lastSerial, true), size);
    }

    private long readPinned(long last) {
        RoomRecord room = new RoomRows(view).room(request.getChannel());
        for (long pin : room == null ? List.<Long>of() : room.getPinsList().reversed()) {
            Original original = pin < firstSerial || pin > last ? null : rows.unexpired(pin, progress.logTime);
            if (original != null && (messages.size() == request.getLimit() || !take(new Row(new byte[0], original)))) {
                return pin;
            }
        }
        return 0;
    }

    /** Closes the cursor. Returns its first serial that the page has no space for, or 0. */
    private long readLabelled(Cursor originals, int size) {
        List<Row> page = new ArrayList<>();
        long next = 0;
        try (originals) {
            for (int expired = 0; next == 0 && originals.next(); ) {
                byte[] row = originals.value();
                Original original = Original.read(row);
                isLasting &= original.expiresMillis() == Long.MAX_VALUE;
                if (messages.size() + page.size() >= size || expired >= EXTRA_READS_MAX) {
                    next = original.message().serial();
                } else if (original.expiresMillis() <= progress.logTime) {
                    expired++;
                } else {
                    page.add(new Row(row, original));
                }
            }
        }
        for (Row row : page) {
            if (!take(row)) {
                return row.original.message().serial();
            }
        }
        return next;
    }

    /** False if the page has no space for it. */
    private boolean take(Row row) {
        if (extraReads >= EXTRA_READS_MAX || readBytes >= READ_BYTES_MAX) {
            return false;
        }
        long serial = row.original.message().serial();
        FoldedPage.Folded message = foldUnlessKnown(serial, row);
        if (!take(message.message())) {
            return false;
        }
        if (row.original.expiresMillis() == Long.MAX_VALUE) {
            bySerial.put(serial, message);
        }
        if (!message.reactions().isEmpty()) {
            reactionHashes.put(serial, message.reactions());
        }
        return true;
    }

    private FoldedPage.Folded foldUnlessKnown(long serial, Row row) {
        FoldedPage.Folded earlier = known.get(serial);
        if (earlier != null && Arrays.equals(earlier.row(), row.bytes)) {
            return earlier;
        }
        List<Long> hashes = reactionsByName(row.original);
        FoldedMessage message = fold(row.original, hashes);
        return new FoldedPage.Folded(row.bytes, isKept ? copy(message) : message, hashes);
    }

    /** Parts of a message share their arrays with a whole entry of the log, or with a payload that an edit replaced. */
    private static FoldedMessage copy(FoldedMessage message) {
        try {
            return FoldedMessage.parseFrom(message.toByteArray());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** The reactions and the expiry of the requested messages, whatever their size. */
    private void readNamed() {
        for (long serial : serials) {
            Original original = rows.unexpired(serial, progress.logTime);
            if (original != null) {
                messages.put(
                        serial, outline(original, reactionsByName(original)).build());
            }
        }
    }

    private List<Long> reactionsByName(Original original) {
        if (original.reactions().isEmpty()) {
            return List.of();
        }
        return original.reactions().keySet().stream()
                .sorted(Comparator.comparing(hash -> name(original.message().serial(), hash)))
                .toList();
    }

    /** Like {@link #readLabelled}, for the messages from before changes were enabled. */
    private long readUnlabelled(long from, boolean backward, int size) {
        int wanted = size - messages.size();
        isLasting = false;
        if (wanted <= 0 || bytesLeft < 0) {
            return from;
        }
        ChannelQuery query =
                new ChannelQuery(request.getChannel(), from, backward, wanted, bytesLeft, OptionalLong.empty());
        ChannelPage page = new PageReader(view, entries, query, progress.logTime).read();
        for (TailMessage message : page.messages()) {
            if (message.serial() >= head.firstLabelled()) {
                return 0;
            }
            FoldedMessage plain = FoldedMessage.newBuilder()
                    .setMessage(request.getOutline() ? withOnly(message.serial()) : message.stored())
                    .setVersion(message.serial())
                    .setExpiresInMs(expiresIn(message.expiresMillis()))
                    .build();
            if (!take(isKept ? copy(plain) : plain)) {
                return message.serial();
            }
        }
        return page.nextSerial();
    }

    private boolean take(FoldedMessage message) {
        bytesLeft -= message.getSerializedSize()
                + JsonEscapes.bytes(message.getMessage().getBody().getHeadersList())
                + JsonEscapes.bytes(message.getKeptHeadersList())
                + JsonEscapes.mentionBytes(message.getMessage().getBody());
        for (ReactionTotal total : message.getReactionsList()) {
            bytesLeft -= JsonEscapes.bytes(total.getReactionBytes());
        }
        if (bytesLeft < 0 && !messages.isEmpty()) {
            return false;
        }
        messages.put(message.getMessage().getSerial(), message);
        return true;
    }

    private FoldedView viewOf(String viewer, List<ChangeRows.Reaction> totals) {
        ByteString user = Label.user(channel, viewer);
        Set<ChangeRows.Reaction> own = user.isEmpty() || totals.isEmpty()
                ? Set.of()
                : rows.reactions(
                        user, totals.getFirst().target(), totals.getLast().target());
        BitSet bits = new BitSet();
        if (!own.isEmpty()) {
            int index = 0;
            for (ChangeRows.Reaction reaction : totals) {
                bits.set(index++, own.contains(reaction));
            }
        }
        return FoldedView.newBuilder()
                .setRead(rows.readThrough(user))
                .setOwn(ByteString.copyFrom(bits.toByteArray()))
                .build();
    }

    private FoldedMessage.Builder outline(Original original, List<Long> hashes) {
        long serial = original.message().serial();
        long content = original.content().serial();
        return FoldedMessage.newBuilder()
                .setMessage(withOnly(serial))
                .setEditSerial(content == serial ? 0 : content)
                .setVersion(original.version())
                .addAllReactions(Lists.transform(hashes, hash -> total(original, hash)))
                .setExpiresInMs(expiresIn(original.expiresMillis()))
                .setReplies(original.replies())
                .setLastReply(original.lastReply())
                .setLastReplyMs(original.lastReplyMillis());
    }

    private static StoredMessage withOnly(long serial) {
        return StoredMessage.newBuilder().setSerial(serial).build();
    }

    private long expiresIn(long expiresMillis) {
        return expiresMillis == Long.MAX_VALUE ? 0 : Math.max(1, expiresMillis - progress.logTime);
    }

    private int countAppends(Original original) {
        long content = original.content().serial();
        int count = original.version() == content
                ? 0
                : rows.revisions(original.message().serial(), content).size();
        extraReads += count;
        return count;
    }

    private FoldedMessage fold(Original original, List<Long> hashes) {
        long serial = original.message().serial();
        FoldedMessage.Builder folded = outline(original, hashes);
        if (request.getOutline()) {
            return folded.setAppendCount(countAppends(original)).build();
        }
        PlacedMessage placed = readOriginal(original.message());
        MessageBody body = StoredEntries.body(channel, placed, original.message());
        if (original.version() != serial) {
            body = revise(original, new Revisions(body, LetterFormat.isLetter(placed.producer()), folded));
            extraReads += folded.getAppendsCount();
        }
        return folded.setMessage(StoredMessage.newBuilder()
                        .setSerial(serial)
                        .setShardSerial(placed.shardSerial())
                        .setTimeMs(placed.timeMillis())
                        .setProducer(placed.producer())
                        .setSequence(placed.sequence())
                        .setBody(body))
                .build();
    }

    private MessageBody revise(Original original, Revisions revisions) {
        long serial = original.message().serial();
        Located content = original.content();
        if (content.serial() != serial) {
            revisions.edit(readChange(content), content.timeMillis());
        }
        if (original.version() > content.serial()) {
            rows.revisions(serial, content.serial()).forEach(append -> revisions.append(readChange(append)));
        }
        return revisions.body();
    }

    private MessageBody readChange(Located change) {
        PlacedMessage placed = entries.placed(channel, change);
        readBytes += placed.body().size();
        return StoredEntries.body(channel, placed, change);
    }

    private ReactionTotal total(Original original, long hash) {
        return ReactionTotal.newBuilder()
                .setReaction(name(original.message().serial(), hash))
                .setCount(original.reactions().getOrDefault(hash, 0L))
                .build();
    }

    private String name(long target, long hash) {
        String name = reactionNames.getIfPresent(hash);
        if (name == null) {
            name = entries.body(channel, rows.anyReaction(target, hash))
                    .getChange()
                    .getReaction();
            reactionNames.put(hash, name);
            extraReads++;
        }
        return name;
    }

    private PlacedMessage readOriginal(Located message) {
        if (slice == null || sliceSerial != message.slice().shardSerial()) {
            slice = entries.messages(channel, message.run(), bytes -> {});
            sliceSerial = message.slice().shardSerial();
            // A slice without offsets does not know its size.
            readBytes += Math.max(
                    message.run().bytes(), slice.apply(message.serial()).body().size());
        }
        return slice.apply(message.serial());
    }
}
