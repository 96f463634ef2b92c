package dev.skein.local.check;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a user who is no participant of a room neither writes to it nor is sent any of it. Who takes part at
 * which serial follows from the room's log alone. All times are of one clock.
 */
public final class ParticipationHolds {

    /** What a log entry does to its subject. */
    public enum Effect {
        NONE,
        ADMITS,
        EXPELS
    }

    /** How a client learns of a serial. */
    public enum Way {
        /** The receipt of its own message. */
        WRITE,
        SUBSCRIPTION,
        LOCAL_HISTORY,
        CONFIRMED_HISTORY,
        /** The serial is one that had been acknowledged when the typing was sent. */
        TYPING,
        /** The serial is the end of the room in the user's list. */
        LIST
    }

    /**
     * One serial of a room.
     *
     * @param author empty for a service
     * @param requestedNanos when a change of participants was first sent
     */
    public record LogEntry(
            long serial, String author, String text, Effect effect, String subject, long requestedNanos) {}

    /** A room's entries, from serial 1 and without a gap. */
    public record RoomLog(boolean hidesHistory, List<LogEntry> entries) {}

    /**
     * One connection of a user.
     *
     * @param ways those in which it must be served, and refused. Whatever else it is sent is checked too
     */
    public record Origin(String user, String port, Set<Way> ways) {

        public Origin(String user, String port) {
            this(user, port, Set.of(Way.values()));
        }

        @Override
        public String toString() {
            return user + " at " + port;
        }
    }

    /** @param typist empty unless the way is {@link Way#TYPING} */
    public record Observation(Origin origin, Way way, String room, long serial, String typist, long nanos) {

        @Override
        public String toString() {
            return "%s got %s at serial %d of %s by %s"
                    .formatted(origin.user, typist.isEmpty() ? way : "typing of " + typist, serial, room, origin.port);
        }
    }

    /** A user was told that they are no participant. The text is that of a write, and otherwise empty. */
    public record Refusal(Origin origin, Way way, String text) {}

    /** A fault, and how many removals were both sent and acknowledged while it lasted. */
    public record FaultWindow(String name, long removals, long endNanos) {}

    /** Everything that a run has recorded. In the end, every origin's user is a participant of every room. */
    public record Evidence(
            Map<String, RoomLog> logs,
            List<Origin> origins,
            List<Observation> observations,
            List<Refusal> refusals,
            List<FaultWindow> faults) {}

    private record Seat(String room, String user) {}

    private record Service(Origin origin, Way way, String room) {}

    private static final Set<Way> REFUSABLE = EnumSet.range(Way.WRITE, Way.CONFIRMED_HISTORY);

    private final Evidence evidence;
    private final Map<Seat, NavigableMap<Long, LogEntry>> changes = new HashMap<>();
    private final Map<String, Long> lastChanges = new HashMap<>();
    private final Finding writes = new Finding(Promise.REMOVED_WRITES_NOTHING, "users' writes and typing");
    private final Finding reads = new Finding(Promise.REMOVED_GETS_NOTHING, "deliveries to users");
    private final Finding refused = new Finding(Promise.FAILED_NEVER_APPEARS, "refused writes");
    private final Finding proved = new Finding(Promise.REMOVALS_EXERCISED, "faults, refusals and final deliveries");

    private ParticipationHolds(Evidence evidence) {
        this.evidence = evidence;
        evidence.logs()
                .forEach((room, log) -> log.entries().stream()
                        .filter(entry -> entry.effect() != Effect.NONE)
                        .forEach(entry -> {
                            changes(room, entry.subject()).put(entry.serial(), entry);
                            lastChanges.put(room, entry.serial());
                        }));
    }

    public static List<Verdict> check(Evidence evidence) {
        ParticipationHolds checker = new ParticipationHolds(evidence);
        evidence.logs().forEach((room, log) -> log.entries().forEach(entry -> checker.checkAuthor(room, entry)));
        evidence.observations().forEach(checker::check);
        checker.checkRefusedWrites();
        checker.checkExercised();
        return Stream.of(checker.writes, checker.reads, checker.refused, checker.proved)
                .map(Finding::verdict)
                .toList();
    }

    /** Whether every origin has used every room in all its ways, after the last fault and the room's last change. */
    public static boolean servesEverybody(Evidence evidence) {
        return new ParticipationHolds(evidence).starved().isEmpty();
    }

    private void checkAuthor(String room, LogEntry entry) {
        if (!entry.author().isEmpty()) {
            writes.looked();
            if (!takesPart(room, entry.author(), entry.serial() - 1)) {
                writes.broken("%s is no participant of %s, and wrote serial %d", entry.author(), room, entry.serial());
            }
        }
    }

    private void check(Observation seen) {
        String user = seen.origin().user();
        RoomLog log = Objects.requireNonNull(evidence.logs().get(seen.room()));
        boolean present = takesPart(seen.room(), user, seen.serial());
        boolean allowed = switch (seen.way()) {
            case WRITE, LIST -> present;
            case TYPING -> present || mayHaveReturned(user, seen);
            // A user gets their own removal. After a return, they may read what they have missed.
            case SUBSCRIPTION, LOCAL_HISTORY, CONFIRMED_HISTORY ->
                present
                        || takesPart(seen.room(), user, seen.serial() - 1)
                        || (!log.hidesHistory() && mayHaveReturned(user, seen));
        };
        Finding finding = seen.way() == Way.WRITE ? writes : reads;
        finding.looked();
        if (!allowed || seen.serial() > log.entries().size()) {
            NavigableMap<Long, LogEntry> own = changes(seen.room(), user);
            finding.broken(
                    "%s, but they were out from serial %s to %s",
                    seen, own.floorKey(seen.serial()), own.higherKey(seen.serial()));
        }
        if (seen.way() == Way.TYPING) {
            writes.looked();
            if (!takesPart(seen.room(), seen.typist(), seen.serial()) && !mayHaveReturned(seen.typist(), seen)) {
                writes.broken("%s, but the typist had been removed", seen);
            }
        }
    }

    private void checkRefusedWrites() {
        Set<String> stored = evidence.logs().values().stream()
                .flatMap(log -> log.entries().stream().map(LogEntry::text))
                .collect(Collectors.toSet());
        evidence.refusals().stream().filter(each -> !each.text().isEmpty()).forEach(refusal -> {
            refused.looked();
            if (stored.contains(refusal.text())) {
                refused.broken("%s, but the log has it", refusal);
            }
        });
    }

    private void checkExercised() {
        require(!evidence.faults().isEmpty(), "there was no fault");
        evidence.faults().forEach(fault -> require(fault.removals() > 0, "nobody was removed during: " + fault.name()));
        Map<String, Set<Way>> ports = new TreeMap<>();
        evidence.origins().forEach(origin -> ports.put(origin.port(), origin.ways()));
        ports.forEach((port, ways) -> REFUSABLE.stream()
                .filter(ways::contains)
                .forEach(way -> require(
                        evidence.refusals().stream()
                                .anyMatch(each -> each.way() == way
                                        && each.origin().port().equals(port)),
                        "no " + way + " was refused at " + port)));
        Set<Service> starved = starved();
        services().forEach(service -> require(!starved.contains(service), "missing in the end: " + service));
    }

    private void require(boolean holds, String otherwise) {
        proved.looked();
        if (!holds) {
            proved.broken("%s", otherwise);
        }
    }

    private Set<Service> starved() {
        Set<Service> starved = services().collect(Collectors.toCollection(HashSet::new));
        long healed = evidence.faults().stream()
                .mapToLong(FaultWindow::endNanos)
                .max()
                .orElse(Long.MIN_VALUE);
        evidence.observations().stream()
                .filter(seen -> seen.nanos() > healed && seen.serial() > lastChanges.getOrDefault(seen.room(), 0L))
                .forEach(seen -> starved.remove(new Service(seen.origin(), seen.way(), seen.room())));
        return starved;
    }

    private Stream<Service> services() {
        return evidence.origins().stream()
                .flatMap(origin -> origin.ways().stream()
                        .sorted()
                        .flatMap(way -> evidence.logs().keySet().stream().map(room -> new Service(origin, way, room))));
    }

    /** Once this serial has taken effect. */
    private boolean takesPart(String room, String user, long serial) {
        Map.Entry<Long, LogEntry> last = changes(room, user).floorEntry(serial);
        return last != null && last.getValue().effect() == Effect.ADMITS;
    }

    /** Whether an admission at a later serial had been sent by the time of the observation. */
    private boolean mayHaveReturned(String user, Observation seen) {
        return changes(seen.room(), user).tailMap(seen.serial(), false).values().stream()
                .anyMatch(entry -> entry.effect() == Effect.ADMITS && entry.requestedNanos() < seen.nanos());
    }

    private NavigableMap<Long, LogEntry> changes(String room, String user) {
        return changes.computeIfAbsent(new Seat(room, user), seat -> new TreeMap<>());
    }
}
