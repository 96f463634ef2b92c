package dev.skein.replication.shard.letter;

import dev.skein.proto.replication.v1.IndexedLetter;
import dev.skein.proto.replication.v1.LetterLineage;
import dev.skein.proto.replication.v1.LetterOrigin;
import dev.skein.proto.replication.v1.LetterRef;
import dev.skein.proto.replication.v1.LetterRoute;
import dev.skein.proto.replication.v1.LetterSummary;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.replication.consumer.ShardLetters;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The dead letters that this shard stores, by route, id and expiry. Owned by the apply thread. */
record LetterIndex(PendingWrites writes, Progress progress, LetterSummary.Builder summary) {

    void add(LetterRef letter, LetterLineage lineage) {
        byte[] id = LetterRows.id(letter, letter.getSerial());
        if (lineage.getOriginsCount() == 0 || writes.get(id) != null) {
            return;
        }
        writes.put(id, letter.toByteArray());
        IndexedLetter bare = IndexedLetter.newBuilder()
                .setLetter(letter)
                .setLineage(lineage.toBuilder().clearOrigins())
                .build();
        lineage.getOriginsList().forEach(origin -> addToRoute(bare, origin));
        long expires = lineage.getExpiresMs();
        if (expires != 0) {
            writes.put(LetterRows.expiry(expires, letter), bare.toByteArray());
            long next = summary.getNextExpiryMs();
            summary.setNextExpiryMs(next == 0 ? expires : Math.min(next, expires));
        }
    }

    /** The stored letters with this one's id. */
    List<LetterRef> find(LetterRef letter) {
        return LetterRows.list(
                writes, LetterRows.id(letter, 0), LetterRows.id(letter, -1), LetterRef.parser(), ShardLetters.PAGE);
    }

    /** Keeps a route, even an empty one, so that an erasure of its source includes this shard. */
    void touch(LetterRef letter, LetterOrigin origin) {
        put(route(letter, origin));
    }

    /** Takes a page of letters off the expiry table. */
    List<LetterRef> takeExpired() {
        byte[] from = LetterRows.expiry(summary.getNextExpiryMs(), LetterRef.getDefaultInstance());
        List<LetterRef> expired = new ArrayList<>();
        summary.clearNextExpiryMs();
        for (IndexedLetter row : LetterRows.list(
                writes, from, LetterRows.end(LetterRows.EXPIRIES), IndexedLetter.parser(), ShardLetters.PAGE + 1)) {
            long expires = row.getLineage().getExpiresMs();
            if (expires > progress.logTime || expired.size() == ShardLetters.PAGE) {
                summary.setNextExpiryMs(expires);
                break;
            }
            writes.remove(LetterRows.expiry(expires, row.getLetter()));
            expired.add(row.getLetter());
        }
        return expired;
    }

    void check(LetterRoute checked) {
        stored(checked)
                .ifPresent(route -> put(route.toBuilder()
                        .setSourceGeneration(checked.getSourceGeneration())
                        .setCheckedThrough(checked.getCheckedThrough())
                        .setCheckedStamp(checked.getCheckedStamp())));
    }

    void release(LetterRoute released) {
        LetterRoute route = stored(released).orElse(null);
        if (route == null) {
            return;
        }
        if (route.getReleasedThrough() >= route.getLastSerial() && route.equals(released)) {
            writes.remove(LetterRows.route(route));
            return;
        }
        LetterRoute.Builder next = route.toBuilder();
        List<IndexedLetter> rows =
                LetterRows.letters(writes, route, route.getReleasedThrough(), released.getReleasedThrough());
        for (IndexedLetter row : rows) {
            LetterRef letter = row.getLetter();
            writes.remove(LetterRows.letter(route, letter.getSerial()));
            writes.remove(LetterRows.id(letter, letter.getSerial()));
            writes.remove(LetterRows.expiry(row.getLineage().getExpiresMs(), letter));
            next.setReleasedThrough(letter.getSerial()).setPayloads(next.getPayloads() - payloads(row));
        }
        put(next);
    }

    private void addToRoute(IndexedLetter bare, LetterOrigin origin) {
        long serial = bare.getLetter().getSerial();
        LetterRoute.Builder route = route(bare.getLetter(), origin);
        if (origin.hasNamespaceGeneration() && !route.hasSourceGeneration()) {
            route.setSourceGeneration(origin.getNamespaceGeneration());
        }
        byte[] key = LetterRows.letter(route.build(), serial);
        Optional<IndexedLetter> known = LetterRows.get(writes, key, IndexedLetter.parser());
        IndexedLetter.Builder row = known.orElse(bare).toBuilder();
        row.getLineageBuilder().addOrigins(origin);
        writes.put(key, row.build().toByteArray());
        // An adopted letter may lie before the others.
        put(route.setLastSerial(Math.max(route.getLastSerial(), serial))
                .setCheckedThrough(Math.min(route.getCheckedThrough(), serial - 1))
                .setReleasedThrough(Math.min(route.getReleasedThrough(), serial - 1))
                .setPayloads(route.getPayloads() + (known.isPresent() ? 0 : payloads(bare))));
    }

    private static int payloads(IndexedLetter row) {
        return row.getLineage().getRedacted() ? 0 : 1;
    }

    private LetterRoute.Builder route(LetterRef letter, LetterOrigin origin) {
        LetterRoute empty = LetterRoute.newBuilder()
                .setChannel(letter.getChannel())
                .setSource(LetterFormat.namespace(origin.getChannel()))
                .setSourceEpoch(origin.getNamespaceEpoch())
                .build();
        return stored(empty).orElse(empty).toBuilder();
    }

    private Optional<LetterRoute> stored(LetterRoute route) {
        return LetterRows.get(writes, LetterRows.route(route), LetterRoute.parser());
    }

    private void put(LetterRoute.Builder changed) {
        LetterRoute route = changed.setChangedMs(progress.logTime).build();
        writes.put(LetterRows.route(route), route.toByteArray());
    }
}
