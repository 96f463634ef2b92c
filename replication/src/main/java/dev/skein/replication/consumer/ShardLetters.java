package dev.skein.replication.consumer;

import dev.skein.proto.replication.v1.IndexedLetter;
import dev.skein.proto.replication.v1.LetterRoute;
import dev.skein.proto.replication.v1.LetterSummary;
import dev.skein.proto.replication.v1.LetterWatch;
import dev.skein.proto.replication.v1.RemovedRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a replica's tables of dead letters, which {@code dead_letters.proto} describes. May wait for the disk. */
public interface ShardLetters {

    /** Rows of one read, and of one command. */
    int PAGE = 256;

    /** Its {@code since_ms} is 0 below feature level 7. */
    LetterSummary summary();

    /** The clock by which messages expire. */
    long nowMillis();

    /** A page of the pending ranges after an ordinal. */
    List<RemovedRange> pending(long after);

    /**
     * A page of watches.
     *
     * @param range only those that it covers; null: all
     * @param after the last one of the previous page
     */
    List<LetterWatch> watches(@Nullable RemovedRange range, @Nullable LetterWatch after);

    List<LetterRoute> routes();

    /** A page of a route's letters with serials in {@code (after, through]}. */
    List<IndexedLetter> letters(LetterRoute route, long after, long through);
}
