package dev.skein.systemtests.model.reference;

import dev.skein.client.Change;
import dev.skein.client.Mentions;
import dev.skein.client.RoomChange;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A published message. Copies in dead letters and in restored namespaces have the same number.
 *
 * @param number unique in a trial
 * @param key empty for none
 * @param hour the model's time at the publish
 * @param expiryHour the first hour in which its time to live has passed
 * @param poison whether consumers reject it
 * @param user the author; empty in a namespace without changes
 * @param change what it does to an earlier message
 * @param thread the serial of the message that it replies to; 0 for none
 */
public record Item(
        int number,
        String key,
        int hour,
        int expiryHour,
        boolean poison,
        String user,
        Optional<Change> change,
        long thread,
        Mentions mentions) {

    public static final int NEVER = Integer.MAX_VALUE;

    /** So large that a limit in bytes selects the same messages whatever their encoding adds. */
    public static final int PAYLOAD_BYTES = 2_000;

    /** Finds the number in a payload, a header or a file. */
    public static final Pattern MARK = Pattern.compile("MARK-(\\d+)-");

    public Item(
            int number, String key, int hour, int expiryHour, boolean poison, String user, Optional<Change> change) {
        this(number, key, hour, expiryHour, poison, user, change, 0, Mentions.NONE);
    }

    public Item with(long parent, Mentions named) {
        return new Item(number, key, hour, expiryHour, poison, user, change, parent, named);
    }

    /** As a dead letter, which may not always hold the payload. */
    Item asLetter(boolean withPayload) {
        return new Item(
                withPayload ? number : 0, key, hour, expiryHour, poison, withPayload ? user : "", Optional.empty());
    }

    public boolean is(Change.Kind... kinds) {
        return change.map(Change::kind).filter(List.of(kinds)::contains).isPresent();
    }

    public Optional<RoomChange> roomChange() {
        return change.flatMap(Change::room);
    }

    public boolean isByModerator() {
        return change.map(Change::moderator).orElse(false);
    }

    /** 0 for an original message. */
    public long target() {
        return change.map(Change::target).orElse(0L);
    }

    /** Whether it goes when its target goes. */
    boolean followsTarget() {
        return change.isPresent() && !is(Change.Kind.DELETE, Change.Kind.READ, Change.Kind.ROOM);
    }

    public boolean hasPayload() {
        return number != 0 && (change.isEmpty() || is(Change.Kind.EDIT, Change.Kind.APPEND));
    }

    public String mark() {
        return "MARK-" + number + "-";
    }

    /** A JSON string. Payloads are similar, so that delta compression applies. */
    public String payload() {
        if (!hasPayload()) {
            return "{}";
        }
        String text = mark() + (poison ? "poison" : "");
        return '"' + text + ".".repeat(PAYLOAD_BYTES - text.length()) + '"';
    }
}
