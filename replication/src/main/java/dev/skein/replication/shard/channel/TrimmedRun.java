package dev.skein.replication.shard.channel;

import dev.skein.replication.shard.index.PostingCursor;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A run that retention has just trimmed. Expiry trims millions of them, so one instance is reused, and a posting is
 * decoded only for a listener that needs it. Owned by the apply thread.
 */
public final class TrimmedRun {
    private @Nullable Run run;
    private @Nullable PostingCursor posting;
    private long firstReadable;
    private long lastSerial;

    TrimmedRun of(Run decoded, long readable) {
        run = decoded;
        posting = null;
        firstReadable = readable;
        lastSerial = decoded.lastSerial();
        return this;
    }

    /** Of a channel without gaps. */
    TrimmedRun of(PostingCursor encoded) {
        run = null;
        posting = encoded;
        firstReadable = encoded.firstSerial();
        lastSerial = encoded.lastSerial();
        return this;
    }

    /** Whether it had a message outside the gaps. The removal of the others has been reported before. */
    public boolean wasReadable() {
        return firstReadable <= lastSerial;
    }

    /** Its first serial outside the gaps, which are still stored. */
    public long firstReadable() {
        return firstReadable;
    }

    public Run decoded() {
        if (run == null) {
            run = PostingBody.decode(Objects.requireNonNull(posting).linked().posting());
        }
        return run;
    }

    /** The highest shard serial of its messages. */
    public long lastShardSerial() {
        if (posting != null) {
            return PostingBody.lastShardSerial(posting);
        }
        long last = 0;
        for (Slice slice : decoded().slices()) {
            last = Math.max(last, slice.shardSerial() + slice.count() - 1);
        }
        return last;
    }
}
