package dev.skein.cli.transfer;

import com.google.common.base.Utf8;
import dev.skein.cli.output.RoomChangeFormat;
import dev.skein.client.Author;
import dev.skein.client.BlockingClient;
import dev.skein.client.FoldedMessage;
import dev.skein.client.FoldedPage;
import dev.skein.client.FoldedQuery;
import dev.skein.client.Header;
import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.Participant;
import dev.skein.client.ParticipantPage;
import dev.skein.client.ParticipantQuery;
import dev.skein.client.Payload;
import dev.skein.client.ReactionPage;
import dev.skein.client.ReactionQuery;
import dev.skein.client.Room;
import dev.skein.wire.RoomChanges;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/**
 * Writes the present state of one room as lines. Used once.
 *
 * @param wanted whose messages, reactions and participation to write
 */
record RoomExport(BlockingClient client, Room room, Predicate<String> wanted, Consumer<Line> lines) {

    private static final String RESERVED_HEADERS = "skein-edge-";

    /** Its own line comes last, and only if it has anything that is wanted. */
    void run(boolean evenIfEmpty) {
        List<Line> participants = new ArrayList<>();
        NavigableSet<Long> serials = new TreeSet<>();

        boolean any = false;
        for (long thread : threads()) {
            var query = Optional.of(FoldedQuery.newest(room.channel())
                    .withThread(thread)
                    .withAfter(0)
                    .withLimit(HistoryQuery.LIMIT_MAX));
            while (query.isPresent()) {
                FoldedPage page = client.foldedHistory(query.get());
                for (FoldedMessage message : page.messages()) {
                    serials.add(message.serial());
                    any |= write(message);
                }
                query = page.newer();
            }
        }
        for (boolean banned : List.of(false, true)) {
            var query = Optional.of(new ParticipantQuery(room.channel(), "", HistoryQuery.LIMIT_MAX, 0, banned));
            while (query.isPresent()) {
                ParticipantPage page = client.rooms().participants(query.get());

                page.participants().stream()
                        .filter(each -> wanted.test(each.user()))
                        .forEach(each -> participants.add(line(each, banned, serials)));
                query = page.next();
            }
        }
        if (any || evenIfEmpty || !participants.isEmpty()) {
            participants.forEach(lines);
            lines.accept(new Line.Room(
                    name(),
                    room.directUsers().isEmpty() ? null : room.directUsers(),
                    room.open(),
                    room.hideHistory(),
                    room.slowMode().toMillis(),
                    room.moderatorsOnly(),
                    room.description().map(RoomExport::description).orElse(null)));
        }
    }

    /** Only the plain history shows the threads whose first message is gone. 0 stands for the room itself. */
    private Set<Long> threads() {
        Set<Long> threads = new TreeSet<>(Set.of(0L));
        for (var query = Optional.of(HistoryQuery.oldestFirst(room.channel()).withLimit(HistoryQuery.LIMIT_MAX));
                query.isPresent(); ) {
            HistoryPage page = client.history(query.get());
            page.messages().forEach(message -> message.thread().ifPresent(threads::add));
            query = page.next();
        }
        return threads;
    }

    /** One that no line can hold as JSON, such as an object that repeats a field, becomes a string. */
    private static JsonNode description(String text) {
        return Objects.requireNonNullElse(json(Payload.of(text)), StringNode.valueOf(text));
    }

    private boolean write(FoldedMessage folded) {
        Message message = folded.message();
        String id = Long.toString(folded.serial());
        String author = message.author().map(Author::user).orElse("");
        boolean any = wanted.test(author);
        if (any) {
            JsonNode data = json(folded.payload());
            lines.accept(new Line.Message(
                    name(),
                    id,
                    author.isEmpty() ? null : author,
                    message.time(),
                    data,
                    data == null
                            ? Base64.getEncoder()
                                    .encodeToString(folded.payload().toByteArray())
                            : null,
                    message.headers().stream()
                            .filter(header -> !header.key().startsWith(RESERVED_HEADERS))
                            .collect(Collectors.toMap(
                                    Header::key, header -> header.value().utf8(), (_, later) -> later, TreeMap::new)),
                    message.thread().isPresent()
                            ? Long.toString(message.thread().getAsLong())
                            : null,
                    message.mentions().users(),
                    message.mentions().everybody(),
                    folded.edited().orElse(null),
                    room.pins().contains(folded.serial())));
        }
        for (FoldedMessage.Reaction total : folded.reactions()) {
            var query = Optional.of(
                    new ReactionQuery(room.channel(), folded.serial(), total.reaction(), 0, HistoryQuery.LIMIT_MAX));
            while (query.isPresent()) {
                ReactionPage page = client.rooms().reactions(query.get());
                List<String> users = page.users().stream().filter(wanted).toList();
                users.forEach(user -> lines.accept(new Line.Reaction(name(), id, user, total.reaction())));
                any |= !users.isEmpty();
                query = page.next();
            }
        }
        return any;
    }

    private Line line(Participant participant, boolean banned, NavigableSet<Long> serials) {
        Long hidden = serials.lower(participant.firstSerial());
        String role = banned ? Line.Participant.BANNED : RoomChangeFormat.word(participant.role());
        return new Line.Participant(name(), participant.user(), role, hidden == null ? null : hidden.toString());
    }

    /** A conversation whose other user was erased is exported as a private room, which needs another name. */
    private String name() {
        String name = room.channel().substring(room.channel().indexOf(':') + 1);
        return room.direct() ? name.replace(RoomChanges.DIRECT_PREFIX, "conversation.") : name;
    }

    /** Null unless the bytes are one JSON value in UTF-8, which still fits when it is nested in a line. */
    private static @Nullable JsonNode json(Payload payload) {
        try {
            if (!Utf8.isWellFormed(payload.toByteArray()) || payload.size() == 0) {
                return null;
            }
            JsonNode value = Line.JSON.readValue(payload.utf8(), JsonNode.class);
            return Line.JSON.readTree(Line.text(List.of(value))).get(0);
        } catch (JacksonException other) {
            return null;
        }
    }
}
