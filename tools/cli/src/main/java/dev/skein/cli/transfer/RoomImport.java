package dev.skein.cli.transfer;

import dev.skein.client.Change;
import dev.skein.client.Mentions;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomRole;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.wire.RoomChanges;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Imports one room: the room, its participants, its messages by time, and then what refers to those. It leaves a room
 * alone that others have prepared or used. Used once, by one thread.
 */
final class RoomImport {

    private final SkeinClient client;
    private final ImportReport report;
    private final Line.Room room;
    private final String channel;
    private final List<Line.Participant> participants;
    private final List<Line.Message> messages;
    private final List<Line.Reaction> reactions;
    private final ImportedSoFar stored;
    private final RoomWrites writes;

    /** Of each reply, the id of the first message of its thread. */
    private final Map<String, String> parents = new HashMap<>();

    /** Before every message, so that a user's list is sorted by the messages' times. */
    private final Instant created;

    /** Room changes are compacted. A late run must not undo a removal or an unpinning that it can no longer see. */
    private final boolean isCompacted;

    /** A room without a line of its own is private. */
    RoomImport(SkeinClient client, String namespace, List<Line> lines, ImportReport report, boolean dryRun) {
        this.client = client;
        this.report = report;
        List<Line.Room> rooms = only(Line.Room.class, lines);
        this.room = rooms.isEmpty()
                ? new Line.Room(lines.getFirst().room(), null, false, false, 0, false, null)
                : rooms.getFirst();
        List<String> pair = room.direct();
        this.channel = namespace + ":"
                + (pair == null ? room.room() : RoomChanges.directName(pair.getFirst(), pair.getLast()));
        rooms.stream()
                .filter(other -> !other.equals(room))
                .forEach(_ -> report.skip(channel + " room", "an earlier line has other settings"));
        this.participants = only(Line.Participant.class, lines);
        this.messages = inOrder(only(Line.Message.class, lines));
        this.reactions = only(Line.Reaction.class, lines);
        this.created = messages.isEmpty()
                ? Instant.ofEpochMilli(1)
                : messages.getFirst().time();
        this.stored = new ImportedSoFar(client.blocking(), channel);
        this.isCompacted = !stored.isEmpty() && stored.serialOf("room") == null;
        this.writes = new RoomWrites(client, channel, stored, report, dryRun);
    }

    void run() {
        List<Line.Message> missing = missing();
        if (stored.isInUse) {
            if (!missing.isEmpty() || stored.isEmpty()) {
                report.skipRoom(channel, "it is in use, so it cannot take " + missing.size() + " older messages");
            } else {
                report.skip(channel + " participants, pins and reactions", "the room is in use; they stay as they are");
            }
            return;
        }
        if (!create()) {
            return;
        }
        report.room();
        if (isCompacted) {
            report.skip(channel + " participants and pins", "the history no longer shows which were imported");
        }
        // First, so that they hold even if the import is never finished.
        participants.stream()
                .filter(RoomImport::isBanned)
                .forEach(each -> change("ban of " + each.user(), null, RoomChange.ban(each.user()), created));
        Map<String, List<Line.Participant>> joining = participants.stream()
                .filter(each -> room.direct() == null && !isBanned(each))
                .collect(Collectors.groupingBy(
                        each -> Objects.requireNonNullElse(each.after(), ""), HashMap::new, Collectors.toList()));
        add(joining.remove(""), created); // An earlier run may have ended just before it added them.
        messages.stream()
                .filter(each -> joining.containsKey(each.id()) && serialOf(each.id()) != null)
                .forEach(each -> add(joining.remove(each.id()), each.time()));
        int from = 0;
        for (int i = 0; i < missing.size(); i++) {
            if (joining.containsKey(missing.get(i).id())) {
                writes.messages(missing.subList(from, i + 1), this::outgoing);
                add(joining.remove(missing.get(i).id()), missing.get(i).time());
                from = i + 1;
            }
        }
        writes.messages(missing.subList(from, missing.size()), this::outgoing);
        joining.values()
                .forEach(rest -> add(
                        rest, messages.isEmpty() ? created : messages.getLast().time()));
        finish();
    }

    private List<Line.Message> inOrder(List<Line.Message> given) {
        Map<String, Line.Message> byId = new LinkedHashMap<>();
        given.stream().sorted(Comparator.comparing(Line.Message::time)).forEach(message -> {
            String thread = message.thread();
            if (byId.containsKey(message.id())) {
                report.skip(channel + " " + RoomWrites.sourceOf(message.id()), "an earlier message has this id");
                return;
            }
            if (thread != null && byId.containsKey(thread)) {
                parents.put(message.id(), parents.getOrDefault(thread, thread));
            } else if (thread != null) {
                report.skip(
                        channel + " thread of " + RoomWrites.sourceOf(message.id()),
                        "no earlier message has that id, so it is no reply");
            }
            byId.put(message.id(), message);
        });
        return List.copyOf(byId.values());
    }

    private List<Line.Message> missing() {
        List<Line.Message> missing = new ArrayList<>();
        for (Line.Message message : messages) {
            if (!stored.isEmpty() && serialOf(message.id()) != null) {
                report.present();
            } else if (message.time().isBefore(stored.newest)) {
                report.skip(channel + " " + RoomWrites.sourceOf(message.id()), "the room has a newer message");
            } else {
                missing.add(message);
            }
        }
        return missing;
    }

    /** False if the room was skipped. */
    private boolean create() {
        List<String> pair = room.direct();
        if (pair != null) {
            change("room", pair.getFirst(), RoomChange.of(RoomChange.Action.OPEN_DIRECT, pair.getLast()), created);
        } else if (!exists()) {
            change("room", null, settings(RoomChange.create(), hidesAnything()), created);
        } else if (stored.isEmpty()) {
            report.skipRoom(channel, "a room of this name exists; delete it first");
            return false;
        }
        return writes.settle(0);
    }

    private boolean exists() {
        try {
            client.blocking().rooms().describe(channel);
            return true;
        } catch (SkeinException refused) {
            if (refused.reason() != Reason.ROOM_CONFLICT) {
                throw refused;
            }
            return false;
        }
    }

    private void add(@Nullable List<Line.Participant> joining, Instant time) {
        for (Line.Participant each : Line.orEmpty(joining)) {
            RoomRole role = RoomRole.valueOf(
                    Objects.requireNonNullElse(each.role(), "member").toUpperCase(Locale.ROOT));
            change("participant " + each.user(), null, RoomChange.add(each.user(), role), time);
        }
    }

    private void finish() {
        for (Line.Message message : messages) {
            Instant edited = message.edited();
            Long serial = edited != null || message.pinned() ? serialOf(message.id()) : null;
            if (serial != null && edited != null) {
                writes.change(
                        "edit of " + message.id(),
                        () -> content(message).withChange(Change.edit(serial)).withTime(edited));
            }
            if (serial != null && message.pinned()) {
                change("pin of " + message.id(), null, RoomChange.pin(serial), message.time());
            }
        }
        for (Line.Reaction each : reactions) {
            String what = "reaction " + each.reaction() + " of " + each.user() + " to " + each.message();
            Long serial = serialOf(each.message());
            if (serial == null) {
                report.skip(channel + " " + what, "its message is missing");
            } else {
                writes.change(
                        what,
                        () -> OutgoingMessage.ofChange(Change.react(serial, each.reaction()))
                                .withUser(each.user())
                                .withTime(created));
            }
        }

        if (room.direct() == null && hidesAnything() != room.hideHistory()) {
            change("settings", null, RoomChange.update().withHideHistory(false), created);
        } else if (room.direct() != null && room.description() != null) {
            change("settings", null, RoomChange.update().withDescription(Line.text(room.description())), created);
        }
        writes.settle(0);
    }

    private void change(String what, @Nullable String author, RoomChange change, Instant time) {
        OutgoingMessage message =
                OutgoingMessage.ofChange(Change.ofRoom(change)).withTime(time);
        if (!isCompacted) {
            writes.change(what, () -> author == null ? message : message.withUser(author));
        }
    }

    private RoomChange settings(RoomChange change, boolean hideHistory) {
        JsonNode description = room.description();
        return change.withOpen(room.open())
                .withHideHistory(hideHistory)
                .withSlowMode(Duration.ofMillis(room.slowModeMs()))
                .withModeratorsOnly(room.moderatorsOnly())
                .withDescription(description == null || description.isNull() ? "" : Line.text(description));
    }

    /** The setting counts at the moment of joining. */
    private boolean hidesAnything() {
        return room.hideHistory() || participants.stream().anyMatch(each -> each.after() != null);
    }

    private OutgoingMessage outgoing(Line.Message line, Map<String, Long> ofBatch) {
        String parent = parents.get(line.id());
        Long thread = parent == null ? null : ofBatch.getOrDefault(parent, serialOf(parent));
        OutgoingMessage message = content(line).withTime(line.time());
        return thread == null ? message : message.withThread(thread);
    }

    private @Nullable Long serialOf(String messageId) {
        return stored.serialOf(RoomWrites.sourceOf(messageId));
    }

    private static OutgoingMessage content(Line.Message line) {
        String base64 = line.base64();
        OutgoingMessage message = base64 == null
                ? OutgoingMessage.of(Line.text(line.data()))
                : OutgoingMessage.of(Base64.getDecoder().decode(base64));
        for (Map.Entry<String, String> tag : Objects.requireNonNullElse(line.tags(), Map.<String, String>of())
                .entrySet()) {
            message = message.withHeader(tag.getKey(), String.valueOf(tag.getValue()));
        }
        message = message.withMentions(new Mentions(Line.orEmpty(line.mentions()), line.mentionsEverybody()));
        return line.user() == null ? message : message.withUser(line.user());
    }

    private static boolean isBanned(Line.Participant participant) {
        return Line.Participant.BANNED.equals(participant.role());
    }

    private static <T extends Line> List<T> only(Class<T> kind, List<Line> lines) {
        return lines.stream().filter(kind::isInstance).map(kind::cast).toList();
    }
}
