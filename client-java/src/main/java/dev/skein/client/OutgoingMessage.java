package dev.skein.client;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A message to publish. Immutable; each {@code with} method gives a changed copy.
 *
 * @param payload application bytes
 * @param headers application headers, at most 32
 * @param messageId identity for deduplication within the namespace's window, at most 64 bytes of UTF-8. It makes a publish safe to
 *     repeat even by another client
 * @param timeToLive how long the message may be read after its time; empty: as long as retention holds
 * @param key what the message is about, at most 256 bytes of UTF-8. A namespace may keep only the latest message per
 *     key and channel
 * @param change what it does to an earlier message. Needs a namespace with changes
 * @param user the author, for a service that publishes for its users. Needs a namespace with changes
 * @param thread the serial of the message that it replies to. Like the next two, it needs a namespace with changes
 * @param mentions whom a message or an edit mentions
 * @param time when an imported message was first sent
 */
public record OutgoingMessage(
        Payload payload,
        List<Header> headers,
        Optional<String> messageId,
        Optional<Duration> timeToLive,
        Optional<String> key,
        Optional<Change> change,
        Optional<String> user,
        OptionalLong thread,
        Mentions mentions,
        Optional<Instant> time) {

    public OutgoingMessage {
        headers = List.copyOf(headers);
        Checks.check(headers.size() <= Limits.HEADERS_MAX, "headers", headers.size(), "at most " + Limits.HEADERS_MAX);
        messageId.ifPresent(OutgoingMessage::checkId);
        timeToLive.ifPresent(
                ttl -> Checks.check(ttl.compareTo(Duration.ofMillis(1)) >= 0, "timeToLive", ttl, "at least 1 ms"));
        key.ifPresent(OutgoingMessage::checkKey);
        user.ifPresent(author -> Args.wellFormed("user", author));
        thread.ifPresent(parent -> Checks.check(parent >= 1, "thread", parent, "a serial, from 1"));
        time.ifPresent(sent -> Checks.check(sent.toEpochMilli() > 0, "time", sent, "after 1970"));
    }

    /** A message with text in UTF-8. */
    public static OutgoingMessage of(String text) {
        return of(Payload.of(text));
    }

    /** A message with a copy of these bytes. */
    public static OutgoingMessage of(byte[] bytes) {
        return of(Payload.of(bytes));
    }

    /** A message with these bytes. */
    public static OutgoingMessage of(Payload payload) {
        return new OutgoingMessage(
                payload,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                Mentions.NONE,
                Optional.empty());
    }

    /** With one more header. */
    public OutgoingMessage withHeader(String key, String text) {
        return withHeader(Header.of(key, text));
    }

    /** With one more header. */
    public OutgoingMessage withHeader(Header header) {
        List<Header> more = new ArrayList<>(headers);
        more.add(header);
        return new OutgoingMessage(payload, more, messageId, timeToLive, key, change, user, thread, mentions, time);
    }

    /** With this message id. */
    public OutgoingMessage withMessageId(String id) {
        return new OutgoingMessage(
                payload, headers, Optional.of(id), timeToLive, key, change, user, thread, mentions, time);
    }

    /** With this time to live. */
    public OutgoingMessage withTimeToLive(Duration ttl) {
        return new OutgoingMessage(
                payload, headers, messageId, Optional.of(ttl), key, change, user, thread, mentions, time);
    }

    /** With this key. */
    public OutgoingMessage withKey(String messageKey) {
        return new OutgoingMessage(
                payload, headers, messageId, timeToLive, Optional.of(messageKey), change, user, thread, mentions, time);
    }

    /** A deletion, a reaction or a read marker, which have no payload. */
    public static OutgoingMessage ofChange(Change change) {
        return of("").withChange(change);
    }

    /** As an edit or an append with this payload. A change must be published alone, not in a list. */
    public OutgoingMessage withChange(Change what) {
        return new OutgoingMessage(
                payload, headers, messageId, timeToLive, key, Optional.of(what), user, thread, mentions, time);
    }

    /** In this user's name. A user's own token needs none. */
    public OutgoingMessage withUser(String author) {
        int bytes = Args.utf8Length("user", author);
        Checks.check(
                bytes >= 1 && bytes <= Limits.AUTHOR_BYTES_MAX,
                "user",
                bytes + " bytes",
                "1 to " + Limits.AUTHOR_BYTES_MAX);
        return new OutgoingMessage(
                payload, headers, messageId, timeToLive, key, change, Optional.of(author), thread, mentions, time);
    }

    /** As a reply to the message with this serial. A reply must be published alone, unless it is imported. */
    public OutgoingMessage withThread(long parent) {
        return new OutgoingMessage(
                payload, headers, messageId, timeToLive, key, change, user, OptionalLong.of(parent), mentions, time);
    }

    /** With these mentions. An edit replaces those of its message. */
    public OutgoingMessage withMentions(Mentions named) {
        return new OutgoingMessage(payload, headers, messageId, timeToLive, key, change, user, thread, named, time);
    }

    /** As an imported message, no older than its channel's newest. Needs the permission {@code import}. */
    public OutgoingMessage withTime(Instant sent) {
        return new OutgoingMessage(
                payload, headers, messageId, timeToLive, key, change, user, thread, mentions, Optional.of(sent));
    }

    private static void checkKey(String key) {
        boolean valid = !key.isEmpty() && Args.utf8Length("key", key) <= Limits.MESSAGE_KEY_BYTES_MAX;
        Checks.check(valid, "key", "\"" + key + "\"", "1 to " + Limits.MESSAGE_KEY_BYTES_MAX + " bytes of UTF-8");
    }

    private static void checkId(String id) {
        boolean valid = !id.isEmpty() && Args.utf8Length("messageId", id) <= Limits.MESSAGE_ID_BYTES_MAX;
        Checks.check(valid, "messageId", "\"" + id + "\"", "1 to " + Limits.MESSAGE_ID_BYTES_MAX + " bytes of UTF-8");
    }
}
