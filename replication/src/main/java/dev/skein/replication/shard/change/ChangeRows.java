package dev.skein.replication.shard.change;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.RunCursor;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one channel's derived rows, and lookups in them. After a large purge, rows below the first readable
 * serial stay until their runs are trimmed, and a replica that has loaded a snapshot lacks them. No lookup returns those.
 */
public record ChangeRows(StoreReader state, ChannelHead head) {
    /** Stands in the place of the reaction for edits and appends, which therefore sort first. */
    static final long REVISIONS = 0;

    /** Stands in the place of the target in the list of changes that become obsolete. It sorts after every serial. */
    private static final long OBSOLETE = -1;

    /** Outdated rows that a scan passes before it seeks instead. */
    private static final int SKIPS_BEFORE_SEEK = 16;

    /** A user's reaction to a message. */
    public record Reaction(long target, long hash) {}

    /** The readable message or reply with a serial, which may have expired. Null also for a change. */
    public @Nullable Original original(long serial) {
        if (serial < head.firstReadable()) {
            return null;
        }
        byte[] row = state.get(originalKey(0, serial));
        byte[] parent = row == null ? state.get(parentKey(serial)) : null;
        row = parent == null ? row : state.get(originalKey(new RowReader(parent).number(), serial));
        return row == null ? null : Original.read(row);
    }

    /** The same unless it has expired by a time. */
    public @Nullable Original unexpired(long serial, long nowMillis) {
        Original original = original(serial);
        return original == null || original.expiresMillis() <= nowMillis ? null : original;
    }

    /** The newest readable message, which may have expired. Null if only a cursor can find it. */
    public @Nullable Original newestOriginal() {
        return original(new MessageLists(head).newestSerial(state));
    }

    /** The {@link Original}s in a range that are no replies, newest first. */
    public Cursor originals(long first, long last) {
        return originals(0, first, last, false);
    }

    /** The {@link Original}s of a thread in a range. Thread 0 has the messages that are no replies. */
    public Cursor originals(long thread, long first, long last, boolean ascending) {
        long from = Math.max(first, head.firstReadable());
        byte[] start = originalKey(thread, from);
        byte[] end = originalKey(thread, Math.max(from, last + 1));
        return ascending ? state.ascending(start, end) : state.descending(start, end);
    }

    /** The first of them in that direction. */
    public @Nullable Original firstOriginal(long thread, long first, long last, boolean ascending) {
        try (Cursor rows = originals(thread, first, last, ascending)) {
            return rows.next() ? Original.read(rows.value()) : null;
        }
    }

    /** The serial of the newest reply in a range, of any thread; 0 if there is none. */
    long newestReply(long first, long last) {
        long from = Math.max(first, head.firstReadable());
        try (Cursor rows = state.descending(parentKey(from), parentKey(Math.max(from, last + 1)))) {
            return rows.next() ? Keys.lastNumber(rows.key()) : 0;
        }
    }

    /** The newest readable message or reply. */
    Optional<Located> newest() {
        return Stream.of(firstOriginal(0, 1, head.lastSerial, false), original(newestReply(1, head.lastSerial)))
                .flatMap(Stream::ofNullable)
                .map(Original::message)
                .max(Comparator.comparingLong(Located::serial));
    }

    /** A readable message's edits and appends after a serial, in order. */
    public List<Located> revisions(long target, long after) {
        return revisions(target, after, Integer.MAX_VALUE);
    }

    /** The first of them. */
    public List<Located> revisions(long target, long after, int max) {
        return list(state.ascending(byTarget(target, REVISIONS, after + 1), byTarget(target, REVISIONS, -1)), max);
    }

    /** The serial of a readable message's last edit or append, or else its own. */
    long version(long target) {
        Located last = first(state.descending(byTarget(target, REVISIONS, 0), byTarget(target, REVISIONS, -1)));
        return last == null ? target : last.serial();
    }

    /** Whether a serial's run is purged and not yet trimmed, so that its messages may not be queued yet. */
    boolean awaitsTrim(long serial) {
        return head.retains(serial)
                && serial < head.firstReadable()
                && RunCursor.at(state, head, serial).lastSerial() < head.firstReadable();
    }

    /** Any change that names a reaction which a readable message has. */
    public Located anyReaction(long target, long hash) {
        Located found = first(state.ascending(byTarget(target, hash, 0), byTarget(target, hash, -1)));
        if (found == null) {
            throw new StateBrokenException(
                    "serial " + target + " of " + head.channel() + " has a total without a reaction");
        }
        return found;
    }

    /** The change that added a user's reaction to a readable message; null if there is none or it was taken back. */
    @Nullable
    Located reaction(Label of) {
        Located last = first(state.descending(
                byUser(of.user(), of.target(), of.reaction(), 0), byUser(of.user(), of.target(), of.reaction(), -1)));
        return last != null && last.label().kind() == ChangeKind.CHANGE_KIND_REACT ? last : null;
    }

    /** A user's reactions to the readable messages in a range. */
    public Set<Reaction> reactions(ByteString user, long first, long last) {
        Map<Reaction, ChangeKind> latest = new HashMap<>();
        byte[] to = byUser(user, last + 1, 0, 0);
        for (int skipped = SKIPS_BEFORE_SEEK; skipped == SKIPS_BEFORE_SEEK; ) {
            try (Cursor rows = state.descending(byUser(user, first, 0, 0), to)) {
                for (skipped = 0; skipped < SKIPS_BEFORE_SEEK && rows.next(); ) {
                    Label label = read(rows).label();
                    if (latest.putIfAbsent(new Reaction(label.target(), label.reaction()), label.kind()) != null) {
                        skipped++;
                        to = byUser(user, label.target(), label.reaction(), 0);
                    }
                }
            }
        }
        latest.values().removeIf(kind -> kind != ChangeKind.CHANGE_KIND_REACT);
        return latest.keySet();
    }

    /** The change that set a user's read marker. */
    @Nullable
    Located marker(ByteString user) {
        return first(state.descending(byUser(user, 0, 0, head.firstReadable()), byUser(user, 0, 0, -1)));
    }

    /** The first readable changes below a serial that have the user, target and reaction of a label, in order. */
    List<Located> earlier(Label like, long before, int max) {
        long target = like.kind() == ChangeKind.CHANGE_KIND_READ ? 0 : like.target();
        return list(
                state.ascending(
                        byUser(like.user(), target, like.reaction(), head.firstReadable()),
                        byUser(like.user(), target, like.reaction(), before)),
                max);
    }

    /** The first changes after a serial that add or withdraw a reaction to a readable message, in order. */
    public List<Located> ofReaction(long target, long hash, long after, int max) {
        return list(state.ascending(byTarget(target, hash, after + 1), byTarget(target, hash, -1)), max);
    }

    /** Whether a change has added a reaction that its user still has. */
    public boolean holds(Located reaction) {
        Located present = reaction(reaction.label());
        return present != null && present.serial() == reaction.serial();
    }

    /** The serial through which a user has read; 0 without a marker. */
    public long readThrough(ByteString user) {
        Located marker = user.isEmpty() ? null : marker(user);
        return marker == null ? 0 : marker.label().target();
    }

    /** The readable changes of any serial, edits and appends first. */
    List<Located> changes(long target, int max) {
        List<Located> found = new ArrayList<>();
        for (byte[] from = byTarget(target, REVISIONS, head.firstReadable()); from != null; ) {
            try (Cursor rows = state.ascending(from, byTarget(target + 1, 0, 0))) {
                from = null;
                while (from == null && found.size() < max && rows.next()) {
                    Located change = read(rows);
                    if (change.serial() < head.firstReadable()) {
                        from = byTarget(target, change.label().reaction(), head.firstReadable());
                    } else {
                        found.add(change);
                    }
                }
            }
        }
        return found;
    }

    /**
     * The oldest withdrawals, deletions and room changes, apart from the newest ones. Replicas differ in those from
     * below feature level 9, so apply must not decide by them.
     *
     * @param passed counts the rows that were read
     */
    List<Located> obsoleteBeyond(long newest, int max, LongAdder passed) {
        byte[] first = obsoleteKey(head.firstReadable());
        long boundary;
        try (Cursor rows = state.descending(first, obsoleteKey(-1))) {
            for (long seen = 0; seen < newest; seen++) {
                passed.increment();
                if (!rows.next()) {
                    return List.of();
                }
            }
            boundary = Keys.lastNumber(rows.key());
        }
        return list(state.ascending(first, obsoleteKey(boundary)), max);
    }

    byte[] obsoleteKey(long serial) {
        return byUser(ByteString.EMPTY, OBSOLETE, 0, serial);
    }

    byte[] originalKey(long thread, long serial) {
        return thread == 0 ? Keys.ofChannel(Keys.ORIGINALS, head.key(), serial) : replyKey(thread, serial);
    }

    byte[] parentKey(long reply) {
        return replyKey(0, reply);
    }

    private byte[] replyKey(long thread, long serial) {
        return Keys.ofChannel(Keys.REPLIES, head.key(), thread, serial);
    }

    /** The rows that hold a change. A deletion has none. */
    List<byte[]> keys(Located change) {
        Label label = change.label();
        long serial = change.serial();
        return switch (label.kind()) {
            case CHANGE_KIND_EDIT, CHANGE_KIND_APPEND -> List.of(byTarget(label.target(), REVISIONS, serial));
            case CHANGE_KIND_REACT, CHANGE_KIND_UNREACT ->
                List.of(
                        byTarget(label.target(), label.reaction(), serial),
                        byUser(label.user(), label.target(), label.reaction(), serial));
            case CHANGE_KIND_READ -> List.of(byUser(label.user(), 0, 0, serial));
            default -> List.of();
        };
    }

    private byte[] byTarget(long target, long reaction, long serial) {
        return key(Keys.CHANGES_BY_TARGET, new byte[0], target, reaction, serial);
    }

    private byte[] byUser(ByteString user, long target, long reaction, long serial) {
        return key(Keys.CHANGES_BY_USER, Arrays.copyOf(user.toByteArray(), Label.USER_BYTES), target, reaction, serial);
    }

    private byte[] key(byte table, byte[] user, long target, long reaction, long serial) {
        ByteBuffer rest = ByteBuffer.allocate(user.length + 3 * Long.BYTES);
        return Keys.ofChannel(
                table,
                head.key(),
                rest.put(user).putLong(target).putLong(reaction).putLong(serial).array());
    }

    private static @Nullable Located first(Cursor rows) {
        return Iterables.getFirst(list(rows, 1), null);
    }

    private static List<Located> list(Cursor rows, int max) {
        try (rows) {
            List<Located> found = new ArrayList<>();
            while (found.size() < max && rows.next()) {
                found.add(read(rows));
            }
            return found;
        }
    }

    private static Located read(Cursor at) {
        return Located.read(new RowReader(at.value()));
    }
}
