package dev.skein.replication.shard.dedup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.primitives.UnsignedLongs;
import com.google.protobuf.ByteString;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.SectionView;
import java.util.Optional;

/**
 * Slow mode: the users who have recently written to a channel, and must pause. The node puts the length of the pause
 * into the section, and apply decides, so it holds for all regions. A row lives as long as its pause. Owned by the
 * apply thread.
 */
public final class PauseTable {

    private static final int HASH_BYTES = 12;

    private final PendingWrites writes;
    private final Progress progress;
    private final TimedKeys ends;

    public PauseTable(PendingWrites writes, Progress progress) {
        this.writes = writes;
        this.progress = progress;
        this.ends = new TimedKeys(writes, Keys.PAUSE_ENDS);
    }

    /** Starts the pause after a section's message, unless the previous one still lasts. A shorter pause cuts that. */
    public Optional<Error> start(SectionView section, long wantedMillis) {
        long pauseMillis = UnsignedLongs.min(wantedMillis, Limits.PAUSE_MS_MAX);
        MessageBody body = MessageFields.decode(section.message(0));
        boolean marker = ChangeKinds.isMarker(body.getChange());
        ByteString hash = hash(section.channel(0), marker, body);

        byte[] stored = writes.get(Keys.pause(hash));
        if (stored != null) {
            RowReader row = new RowReader(stored);
            long began = row.number();
            long end = began + row.number();
            long waitMillis = Math.min(end, began + pauseMillis) - progress.logTime;
            if (waitMillis > 0) {
                return Optional.of(Refusals.slowMode(marker, progress.logTime - began, pauseMillis, waitMillis));
            }
            ends.remove(Keys.timed(Keys.PAUSE_ENDS, end, hash));
        }

        writes.put(
                Keys.pause(hash),
                new RowWriter().number(progress.logTime).number(pauseMillis).done());
        ends.add(progress.logTime + pauseMillis, hash);
        progress.digest.add(pauseMillis);
        return Optional.empty();
    }

    /** No row can be removed before this log time. */
    public long nextEnd() {
        byte[] first = ends.first();
        return first == null ? Long.MAX_VALUE : Keys.number(first);
    }

    /** Removes up to so many pauses that have ended. */
    public void sweep(long max) {
        for (long removed = 0; removed < max; removed++) {
            byte[] first = ends.first();
            if (first == null || Keys.number(first) > progress.logTime) {
                return;
            }
            ends.remove(first);
            writes.remove(Keys.pause(Keys.timedId(first)));
        }
    }

    /** A guest is known only by the connection. */
    private static ByteString hash(String channel, boolean marker, MessageBody body) {
        String author = Authors.of(body)
                .map(info -> info.getUser().isEmpty() ? "\0" + info.getClient() : info.getUser())
                .orElse("");
        byte[] hash = Hashing.sha256()
                .hashString(channel + '\0' + marker + '\0' + author, UTF_8)
                .asBytes();
        return ByteString.copyFrom(hash, 0, HASH_BYTES);
    }
}
