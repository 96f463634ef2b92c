package dev.skein.replication.shard.row;

import dev.skein.core.FeatureLevel;
import java.util.function.Predicate;

/**
 * The tables of a shard, and what a snapshot does with each. {@link Keys} describes their rows.
 *
 * <p>A snapshot writes the tables in this order. A new replicated table goes after the others, and names the feature
 * level that introduces it: the snapshots of lower levels must stay as earlier releases wrote them.
 */
public enum Table {
    META(Keys.META, Kind.REPLICATED),
    HEADS(Keys.HEADS, Kind.REPLICATED),
    RUNS(Keys.RUNS, Kind.INDEX),
    ENTRIES(Keys.ENTRIES, Kind.INDEX),
    PRODUCERS(Keys.PRODUCERS, Kind.REPLICATED),
    PRODUCER_CHECKS(Keys.PRODUCER_CHECKS, Kind.REPLICATED),
    SEQUENCES(Keys.SEQUENCES, Kind.REPLICATED),
    MESSAGE_IDS(Keys.MESSAGE_IDS, Kind.REPLICATED),
    ID_EXPIRY(Keys.ID_EXPIRY, Kind.REPLICATED),
    HOLDERS(Keys.HOLDERS, Kind.REPLICATED),
    MEMBERS(Keys.MEMBERS, Kind.REPLICATED),
    HELD(Keys.HELD, Kind.REPLICATED),
    MEMBER_COUNTS(Keys.MEMBER_COUNTS, Kind.REPLICATED),
    MEMBER_USERS(Keys.MEMBER_USERS, Kind.REPLICATED),
    GAPS(Keys.GAPS, Kind.REPLICATED, Table::deletesOrHasRecovered),
    LATEST(Keys.LATEST, Kind.REPLICATED, Table::deletesOrHasRecovered),
    KEYED(Keys.KEYED, Kind.REPLICATED, Table::deletesOrHasRecovered),
    LINEAGE(Keys.LINEAGE, Kind.REPLICATED, Table::deletesOrHasRecovered),
    REMOVALS(Keys.REMOVALS, Kind.REPLICATED, Table::deletesOrHasRecovered),
    CONSUMERS(Keys.CONSUMERS, Kind.REPLICATED, from(FeatureLevel.CONSUMER_GROUPS)),
    CONSUMER_CHANNELS(Keys.CONSUMER_CHANNELS, Kind.REPLICATED, from(FeatureLevel.CONSUMER_GROUPS)),
    CONSUMER_LOSSES(Keys.CONSUMER_LOSSES, Kind.REPLICATED, from(FeatureLevel.CONSUMER_GROUPS)),
    LETTERS(Keys.LETTERS, Kind.REPLICATED, from(FeatureLevel.COMBINED)),
    HOLES(Keys.HOLES, Kind.REPLICATED, from(FeatureLevel.COMBINED)),
    ID_BLOCKS(Keys.ID_BLOCKS, Kind.REPLICATED, from(FeatureLevel.COMBINED)),
    PAUSES(Keys.PAUSES, Kind.REPLICATED, from(FeatureLevel.CROWDS)),
    PAUSE_ENDS(Keys.PAUSE_ENDS, Kind.REPLICATED, from(FeatureLevel.CROWDS)),
    ROOMS(Keys.ROOMS, Kind.REPLICATED, Progress::hasParticipants),
    ROOM_ACTIVITY(Keys.ROOM_ACTIVITY, Kind.REPLICATED, Progress::hasParticipants),
    PARTICIPANTS(Keys.PARTICIPANTS, Kind.REPLICATED, Progress::hasParticipants),
    USER_ROOMS(Keys.USER_ROOMS, Kind.REPLICATED, Progress::hasParticipants),
    SPILLED_IDS(Keys.SPILLED_IDS, Kind.DERIVED),
    SPILLED_BLOCKS(Keys.SPILLED_BLOCKS, Kind.DERIVED),
    ORIGINALS(Keys.ORIGINALS, Kind.DERIVED),
    CHANGES_BY_TARGET(Keys.CHANGES_BY_TARGET, Kind.DERIVED),
    CHANGES_BY_USER(Keys.CHANGES_BY_USER, Kind.DERIVED),
    GONE(Keys.GONE, Kind.DERIVED),
    OBSOLETE(Keys.OBSOLETE, Kind.DERIVED),
    MESSAGE_LISTS(Keys.MESSAGE_LISTS, Kind.DERIVED),
    REPLIES(Keys.REPLIES, Kind.DERIVED),
    MENTIONS(Keys.MENTIONS, Kind.DERIVED),
    IMPORTED(Keys.IMPORTED, Kind.DERIVED),
    SEGMENTS(Keys.SEGMENTS, Kind.LOCAL),
    ERASURES(Keys.ERASURES, Kind.LOCAL),
    EXPIRIES(Keys.EXPIRIES, Kind.LOCAL),
    EXPIRY_SCANS(Keys.EXPIRY_SCANS, Kind.LOCAL);

    /** What a snapshot does with a table. */
    public enum Kind {
        /** Equal on all replicas. A snapshot has it, and a load replaces it. */
        REPLICATED,
        /** Grows with the history. From feature level 2 on it is in index files, and a load adds what is missing. */
        INDEX,
        /** Computed from other tables. A snapshot omits it, and a load clears and rebuilds it. */
        DERIVED,
        /** One replica's own work. A snapshot omits it, and from feature level 2 on a load keeps it. */
        LOCAL
    }

    private final byte key;
    private final Kind kind;

    // The conditions have no state.
    @SuppressWarnings("ImmutableEnumChecker")
    private final Predicate<Progress> inUse;

    Table(byte key, Kind kind) {
        this(key, kind, progress -> true);
    }

    Table(byte key, Kind kind, Predicate<Progress> inUse) {
        this.key = key;
        this.kind = kind;
        this.inUse = inUse;
    }

    /** The first byte of its keys. */
    public byte key() {
        return key;
    }

    public Kind kind() {
        return kind;
    }

    /** Whether a snapshot of this state has the table, in its state file or in index files. */
    public boolean isInSnapshot(Progress progress) {
        return switch (kind) {
            case REPLICATED, INDEX -> inUse.test(progress);
            case DERIVED, LOCAL -> false;
        };
    }

    /** Whether the load of a snapshot with index files first removes all its rows. */
    public boolean isClearedByLoad() {
        return switch (kind) {
            case REPLICATED, DERIVED -> true;
            case INDEX, LOCAL -> false;
        };
    }

    private static Predicate<Progress> from(int level) {
        return progress -> progress.hasLevel(level);
    }

    /** A forced recovery writes lineage at any feature level. */
    private static boolean deletesOrHasRecovered(Progress progress) {
        return progress.erases() || !progress.ancestors.isEmpty();
    }
}
