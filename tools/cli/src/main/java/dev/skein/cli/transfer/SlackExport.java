package dev.skein.cli.transfer;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.text.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the ZIP file that Slack exports: its lists of users and conversations, and a folder of days for each of those. */
final class SlackExport {

    private static final String CHANNELS = "channels.json";
    private static final String DIRECT = "dms.json";
    private static final List<String> LISTS = List.of(CHANNELS, "groups.json", "mpims.json", DIRECT);

    /** The subtypes of what somebody has written. The others are Slack's own notices. */
    private static final Set<String> WRITTEN = Set.of(
            "", "bot_message", "me_message", "thread_broadcast", "reply_broadcast", "file_share", "file_comment");

    /** A link, a user, a channel or a group, with an optional label. */
    private static final Pattern MARKUP = Pattern.compile("<([^<>|]+)(?:\\|([^<>]*))?>");

    private static final Set<String> EVERYBODY = Set.of("!channel", "!here", "!everyone");

    private final ZipFile zip;

    /** By name, with slashes: some tools of Windows write backslashes. */
    private final NavigableMap<String, ZipEntry> entries = new TreeMap<>();

    private final Consumer<Line> lines;
    private final ImportReport report;
    private final Map<String, String> users = new HashMap<>();

    /** By folder. */
    private final Map<String, String> rooms = new HashMap<>();

    private SlackExport(ZipFile zip, Consumer<Line> lines, ImportReport report) {
        this.zip = zip;
        zip.stream().forEach(entry -> entries.put(entry.getName().replace('\\', '/'), entry));
        this.lines = lines;
        this.report = report;
    }

    /** @throws IllegalArgumentException if the file is no such export */
    static void read(Path file, Consumer<Line> lines, ImportReport report) throws IOException {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            SlackExport export = new SlackExport(zip, lines, report);
            // An export that was unpacked and packed again lies in a folder.
            String root = export.entries.keySet().stream()
                    .filter(name -> name.equals(CHANNELS) || name.endsWith("/" + CHANNELS))
                    .min(Comparator.comparingInt(String::length))
                    .map(name -> name.substring(0, name.length() - CHANNELS.length()))
                    .orElseThrow(() -> new IllegalArgumentException(
                            Checks.text("FILE", file, "a Slack export, which has " + CHANNELS)));
            export.read(root);
        }
    }

    private void read(String root) throws IOException {
        forEach(
                root + "users.json",
                user -> users.put(text(user, "id"), user.path("name").asString(text(user, "id"))));
        for (String list : LISTS) {
            forEach(root + list, conversation -> conversation(root, list, conversation));
        }
        for (String name : entries.keySet()) {
            int slash = name.lastIndexOf('/');
            if (name.matches("(?s).*/\\d{4}-\\d\\d-\\d\\d\\.json")) {
                String room = rooms.get(name.substring(0, slash));
                if (room == null) {
                    report.skip(name, "the export lists no such conversation");
                } else {
                    forEach(name, message -> message(room, message));
                }
            }
        }
    }

    private void conversation(String root, String list, JsonNode conversation) {
        boolean isDirect = list.equals(DIRECT);
        String room = text(conversation, isDirect ? "id" : "name");
        List<String> members = conversation
                .path("members")
                .valueStream()
                .map(id -> user(id.asString()))
                .toList();
        rooms.put(root + room, room);
        if (isDirect) {
            Checks.check(!members.isEmpty() && members.size() <= 2, "members of " + room, members.size(), "1 or 2");
            lines.accept(
                    new Line.Room(room, List.of(members.getFirst(), members.getLast()), false, false, 0, false, null));
            return;
        }
        ObjectNode description = Line.JSON.createObjectNode().put("name", room);
        for (String field : List.of("topic", "purpose")) {
            Optional.of(plain(text(conversation.path(field), "value")))
                    .filter(value -> !value.isEmpty())
                    .ifPresent(value -> description.put(field, value));
        }
        boolean isArchived = conversation.path("is_archived").asBoolean(false);
        lines.accept(new Line.Room(room, null, list.equals(CHANNELS), false, 0, isArchived, description));
        String creator = user(text(conversation, "creator"));
        if (!members.contains(creator)) {
            report.skip(room + " owner", "its creator is no member; appoint an owner");
        }
        members.forEach(
                user -> lines.accept(new Line.Participant(room, user, user.equals(creator) ? "owner" : null, null)));
    }

    private void message(String room, JsonNode message) {
        String id = text(message, "ts");
        if (!WRITTEN.contains(text(message, "subtype"))) {
            report.skip(room + " " + id, "a notice of Slack: " + text(message, "subtype"));
            return;
        }
        // Integrations put their content into attachments.
        String markup = text(message, "text").isEmpty()
                ? message.path("attachments")
                        .valueStream()
                        .map(each -> text(each, each.has("text") ? "text" : "fallback"))
                        .collect(Collectors.joining("\n"))
                : text(message, "text");
        if (markup.isBlank() && message.path("files").isEmpty()) {
            report.skip(room + " content of " + id, "it has no text");
        }
        ObjectNode data = Line.JSON.createObjectNode().put("text", plain(markup));
        // Their addresses have a token for the whole workspace in them.
        message.path("files").forEach(file -> data.withArrayProperty("files").add(text(file, "name")));
        List<String> named = MARKUP.matcher(markup)
                .results()
                .map(found -> found.group(1))
                .distinct()
                .toList();
        String author = message.has("user") ? user(text(message, "user")) : text(message, "username");
        String thread = text(message, "thread_ts");
        lines.accept(new Line.Message(
                room,
                id,
                author.isEmpty() ? null : author,
                time(id),
                data,
                null,
                null,
                thread.isEmpty() || thread.equals(id) ? null : thread,
                named.stream()
                        .filter(each -> each.startsWith("@"))
                        .map(each -> user(each.substring(1)))
                        .limit(Limits.MENTIONS_MAX)
                        .toList(),
                named.stream().anyMatch(EVERYBODY::contains),
                message.path("edited").has("ts") ? time(text(message.path("edited"), "ts")) : null,
                !message.path("pinned_to").isEmpty()));
        for (JsonNode reaction : message.path("reactions")) {
            String name = ":" + text(reaction, "name") + ":";
            reaction.path("users")
                    .forEach(user -> lines.accept(new Line.Reaction(room, id, user(user.asString()), name)));
        }
    }

    private String plain(String markup) {
        return MARKUP.matcher(markup)
                .replaceAll(found -> Matcher.quoteReplacement(plain(found)))
                .replace("&lt;", "<")
                .replace("&gt;", ">")
                .replace("&amp;", "&");
    }

    private String plain(MatchResult found) {
        String target = found.group(1);
        String label = Objects.requireNonNullElse(found.group(2), "");
        return switch (target.charAt(0)) {
            case '@' -> "@" + user(target.substring(1));
            case '#' -> label.isEmpty() ? target : "#" + label;
            case '!' -> label.isEmpty() ? "@" + target.substring(1) : label;
            default -> label.isEmpty() || target.endsWith(label) ? target : label + " (" + target + ")";
        };
    }

    private String user(String id) {
        return users.getOrDefault(id, id);
    }

    /** A file that the export lacks is empty. */
    private void forEach(String name, Consumer<JsonNode> each) throws IOException {
        ZipEntry entry = entries.get(name);
        if (entry != null) {
            try (InputStream json = zip.getInputStream(entry)) {
                JsonNode list = Line.JSON.readTree(json);
                Checks.check(list.isArray(), "content", list.getNodeType(), "an array");
                list.forEach(each);
            } catch (JacksonException | IllegalArgumentException malformed) {
                throw new IllegalArgumentException(Printable.escape(name + ": " + malformed.getMessage()), malformed);
            }
        }
    }

    private static String text(JsonNode object, String field) {
        return object.path(field).isString() ? object.path(field).asString() : "";
    }

    private static Instant time(String seconds) {
        Checks.check(seconds.matches("\\d{1,12}(\\.\\d+)?"), "ts", Printable.excerpt(seconds), "seconds since 1970");
        return Instant.ofEpochMilli(new BigDecimal(seconds).movePointRight(3).longValue());
    }
}
