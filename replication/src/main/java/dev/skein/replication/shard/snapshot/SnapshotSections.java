package dev.skein.replication.shard.snapshot;

import dev.skein.replication.Mutation;
import dev.skein.replication.shard.row.Keys;
import java.util.List;

/**
 * Which tables a snapshot carries.
 *
 * @param tables of {@link Keys}; the progress row comes by itself
 */
public record SnapshotSections(List<Byte> tables) {

    static final List<Byte> MESSAGES = List.of(Keys.HEADS, Keys.RUNS, Keys.ENTRIES);
    static final List<Byte> ALL = List.of(
            Keys.HEADS,
            Keys.RUNS,
            Keys.ENTRIES,
            Keys.PRODUCERS,
            Keys.PRODUCER_CHECKS,
            Keys.SEQUENCES,
            Keys.MESSAGE_IDS,
            Keys.ID_EXPIRY,
            Keys.HOLDERS,
            Keys.MEMBERS,
            Keys.HELD,
            Keys.MEMBER_COUNTS,
            Keys.MEMBER_USERS);

    /** Written from feature level 4 on, or after a forced recovery. */
    static final List<Byte> DELETION = List.of(Keys.GAPS, Keys.LATEST, Keys.KEYED, Keys.LINEAGE, Keys.REMOVALS);

    /** Written from feature level 6 on. */
    static final List<Byte> CONSUMERS = List.of(Keys.CONSUMERS, Keys.CONSUMER_CHANNELS, Keys.CONSUMER_LOSSES);

    /** Everything; the switch is for checking that the checkers notice when something is missing. */
    public static SnapshotSections all() {
        return new SnapshotSections(Mutation.SNAPSHOT_WITHOUT_DEDUP.isOn() ? MESSAGES : ALL);
    }

    /** Without the two tables that grow with the history. */
    static List<Byte> withoutIndex(List<Byte> tables) {
        return tables.stream()
                .filter(table -> table != Keys.RUNS && table != Keys.ENTRIES)
                .toList();
    }
}
