package dev.skein.systemtests.faults.participants;

import dev.skein.local.check.ParticipationHolds.Observation;
import dev.skein.local.check.ParticipationHolds.Origin;
import dev.skein.local.check.ParticipationHolds.Refusal;
import dev.skein.local.check.ParticipationHolds.Way;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects what users were sent and refused, and makes the payloads that identify their writes. Thread-safe. */
final class Recorder {

    private static final Pattern TYPING = Pattern.compile("\"typing (\\S+) after (\\d+)\"");

    final Queue<Observation> observations = new ConcurrentLinkedQueue<>();
    final Queue<Refusal> refusals = new ConcurrentLinkedQueue<>();

    private final AtomicLong texts = new AtomicLong();
    private final Map<String, Long> lastSerials = new ConcurrentHashMap<>();
    private final Map<String, Long> lastMessages = new ConcurrentHashMap<>();

    String text() {
        return "\"message " + texts.incrementAndGet() + "\"";
    }

    /** Typing has no serial, so it names one that it certainly follows. */
    String typing(Origin origin, String room) {
        return "\"typing " + origin.user() + " after " + lastSerial(room) + "\"";
    }

    /** The highest that any client knows. */
    long lastSerial(String room) {
        return lastSerials.getOrDefault(room, 0L);
    }

    /** A target for reactions. */
    long lastMessage(String room) {
        return lastMessages.getOrDefault(room, 1L);
    }

    void committed(String room, long serial) {
        lastSerials.merge(room, serial, Math::max);
    }

    void saw(Origin origin, Way way, String room, long serial) {
        observations.add(new Observation(origin, way, room, serial, "", System.nanoTime()));
        committed(room, serial);
        if (way == Way.WRITE) {
            lastMessages.merge(room, serial, Math::max);
        }
    }

    /** A subscription has delivered a message or typing. */
    void delivered(Origin origin, String room, long serial, String payload) {
        Matcher typing = TYPING.matcher(payload);
        if (typing.matches()) {
            long after = Long.parseLong(typing.group(2));
            observations.add(new Observation(origin, Way.TYPING, room, after, typing.group(1), System.nanoTime()));
        } else {
            saw(origin, Way.SUBSCRIPTION, room, serial);
        }
    }

    void refused(Origin origin, Way way, String text) {
        refusals.add(new Refusal(origin, way, text));
    }
}
