package dev.skein.server.messaging.room;

import com.google.protobuf.ByteString;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.ListedRoom;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.JsonEscapes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the bytes that each source adds to one watch, whose updates share a link with the user's messages. A source is
 * a room. Rooms that the user has never marked as read are one source for each user who added them, so that a
 * stranger's rooms delay only each other. The rooms of a source take turns. First pages are a source too, because
 * others can cause them. Owned by the loop of the lists.
 */
final class EntryPace {
    /** A sixth of a link of 100 kbit/s. */
    static final int BYTES_PER_SECOND = 2 << 10;

    /** A source that is so far ahead of its rate waits. */
    static final int BURST_BYTES = 4 << 10;

    /** The names of an entry's fields in JSON, about. */
    private static final int FIELD_NAME_BYTES = 200;

    private static final int TICKS_PER_SECOND = 2;

    /** The source of removals of rooms that this watch has not sent. The client may know them from a further page. */
    private static final String UNSENT_REMOVALS = "";

    private static final String PAGES = "pages";

    private final Loop loop;
    private final Consumer<String> due;
    /** Those that are ahead of their rate, or have rooms that wait. */
    private final Map<String, Source> sources = new HashMap<>(2);

    // By channel. Each has at most the user's rooms, and the removals that wait.
    private final Map<String, Source> waitingAt = new HashMap<>(0);
    /** The bytes that were charged when the room's turn came. */
    private final Map<String, Integer> granted = new HashMap<>(0);
    /** Their entries have paid for their removal. */
    private final Set<String> sent = new HashSet<>();

    private boolean ticking;
    private boolean closed;

    private static final class Source {
        /** The last known size of each, in the order of their turns. */
        final Map<String, Integer> waiting = new LinkedHashMap<>(0);

        long aheadBytes;
    }

    /** @param due gets a room whose turn has come, which is then to be read again */
    EntryPace(Loop loop, Consumer<String> due) {
        this.loop = loop;
        this.due = due;
    }

    /** About what an entry takes as JSON. */
    static int bytes(ListedRoom room) {
        return FIELD_NAME_BYTES
                + room.getSerializedSize()
                + JsonEscapes.bytes(room.getRoom().getChannelBytes())
                + JsonEscapes.mentionBytes(room.getLastMessage().getMessage().getBody())
                + JsonEscapes.bytes(room.getLastMessage().getMessage().getBody().getHeadersList());
    }

    /** Whether a first page may be sent now. Pages may be one full page ahead of their rate. */
    boolean admitsPage() {
        Source pages = sources.get(PAGES);
        return pages == null || pages.aheadBytes < Limits.ROOM_LIST_BYTES_MAX;
    }

    /** The client gets a first page, which replaces the removals that wait. Entries keep their turns. */
    void reset(List<ListedRoom> page) {
        Source removals = sources.get(UNSENT_REMOVALS);
        if (removals != null) {
            List.copyOf(removals.waiting.keySet()).forEach(this::leaveQueue);
        }
        granted.clear();
        sent.clear();
        page.forEach(room -> sent.add(room.getRoom().getChannel()));
        sources.computeIfAbsent(PAGES, first -> new Source()).aheadBytes +=
                page.stream().mapToLong(EntryPace::bytes).sum();
        tickLater();
    }

    boolean isWaiting(String channel) {
        return waitingAt.containsKey(channel);
    }

    /** Whether the client has had the room's entry since its last first page. */
    boolean wasSent(String channel) {
        return sent.contains(channel);
    }

    /** No room becomes due any more. */
    void close() {
        closed = true;
    }

    /** Whether an entry may be sent now. */
    boolean admits(ListedRoom room) {
        String channel = room.getRoom().getChannel();
        int bytes = bytes(room) + (sent.contains(channel) ? 0 : nameBytes(channel));
        boolean admitted = admits(channel, sourceOf(room), bytes);
        if (admitted) {
            sent.add(channel);
        }
        return admitted;
    }

    /** Whether the removal of a room may be sent now. */
    boolean admitsRemoval(String channel) {
        if (!sent.remove(channel)) {
            return admits(channel, UNSENT_REMOVALS, nameBytes(channel));
        }
        granted.remove(channel);
        leaveQueue(channel);
        return true;
    }

    /** Others can cause any number of them. */
    int waitingRemovals() {
        Source source = sources.get(UNSENT_REMOVALS);
        return source == null ? 0 : source.waiting.size();
    }

    private boolean admits(String channel, String key, int bytes) {
        Source source = sources.computeIfAbsent(key, first -> new Source());
        tickLater();
        Integer charged = granted.remove(channel);
        if (!source.waiting.containsKey(channel)) {
            leaveQueue(channel);
        }
        if (charged == null && (source.aheadBytes >= BURST_BYTES || !source.waiting.isEmpty())) {
            source.waiting.put(channel, bytes);
            waitingAt.put(channel, source);
            return false;
        }
        source.aheadBytes += Math.max(0, bytes - (charged == null ? 0 : charged));
        return true;
    }

    private void leaveQueue(String channel) {
        Source source = waitingAt.remove(channel);
        if (source != null) {
            source.waiting.remove(channel);
        }
    }

    /** A channel's name has a colon, so it is no number. A user can open only one direct conversation with another. */
    private static String sourceOf(ListedRoom listed) {
        var room = listed.getRoom();
        return listed.getInvitation() != 0 && room.getOwn().getRead() == 0 && !room.getDirect()
                ? Long.toString(listed.getInvitation())
                : room.getChannel();
    }

    private static int nameBytes(String channel) {
        ByteString name = ByteString.copyFromUtf8(channel);
        return name.size() + JsonEscapes.bytes(name);
    }

    private void tickLater() {
        if (!ticking) {
            ticking = true;
            loop.schedule(1_000 / TICKS_PER_SECOND, this::tick);
        }
    }

    private void tick() {
        if (closed) {
            return;
        }
        ticking = false;
        List<String> turns = new ArrayList<>();
        for (Source source : sources.values()) {
            source.aheadBytes = Math.max(0, source.aheadBytes - BYTES_PER_SECOND / TICKS_PER_SECOND);
            Iterator<Map.Entry<String, Integer>> waiting =
                    source.waiting.entrySet().iterator();
            while (source.aheadBytes < BURST_BYTES && waiting.hasNext()) {
                Map.Entry<String, Integer> next = waiting.next();
                source.aheadBytes += next.getValue();
                granted.put(next.getKey(), next.getValue());
                waitingAt.remove(next.getKey());
                turns.add(next.getKey());
                waiting.remove();
            }
        }
        sources.values().removeIf(source -> source.aheadBytes == 0 && source.waiting.isEmpty());
        if (!sources.isEmpty()) {
            tickLater();
        }
        turns.forEach(due);
    }
}
