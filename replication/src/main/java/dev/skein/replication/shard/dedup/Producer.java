package dev.skein.replication.shard.dedup;

import com.google.protobuf.ByteString;
import dev.skein.core.Limits;
import dev.skein.replication.shard.row.RecentRow;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import org.jspecify.annotations.Nullable;

/** What is known of a producer besides its remembered sections. Owned by the apply thread. */
public final class Producer extends RecentRow<ByteString> {

    public final ByteString id;

    /** Last sequence taken; the next one must be one more. */
    public long last;
    /** Log time of the last section taken, or of the first while it is provisional. */
    long lastTime;
    /** Where the first remembered section starts. */
    public long rememberedFrom = 1;
    /** Time in the key of the producer's one row in {@code Keys.PRODUCER_CHECKS}. */
    long checkTime;

    /** Whether it has sent a section at feature level 8. Until then it may be any user's. */
    boolean attributed;

    /** It is forgotten after so long a silence. */
    long idleMillis = Limits.PRODUCER_IDLE_MS_MAX;

    /** Whether it is a user's that has stored nothing but read markers. Its sections do not prolong its life. */
    boolean provisional;

    /** Not part of the row. */
    final SectionStarts sections = new SectionStarts();

    /** An unknown one, which is like one without sequences. */
    Producer(ByteString id) {
        this.id = id;
    }

    public static Producer read(ByteString id, byte @Nullable [] row) {
        Producer producer = new Producer(id);
        if (row == null) {
            return producer;
        }
        RowReader reader = new RowReader(row);
        producer.last = reader.number();
        producer.lastTime = reader.number();
        producer.rememberedFrom = reader.number();
        producer.checkTime = reader.number();
        producer.attributed = reader.hasMore() && reader.number() != 0;
        producer.idleMillis = reader.hasMore() ? reader.number() : Limits.PRODUCER_IDLE_MS_MAX;
        producer.provisional = reader.hasMore() && reader.number() != 0;
        return producer;
    }

    @Override
    public boolean isOf(ByteString other) {
        return id.equals(other);
    }

    byte[] row() {
        RowWriter row = new RowWriter()
                .number(last)
                .number(lastTime)
                .number(rememberedFrom)
                .number(checkTime);
        if (idleMillis != Limits.PRODUCER_IDLE_MS_MAX) {
            row.number(attributed ? 1 : 0).number(idleMillis);
            return (provisional ? row.number(1) : row).done();
        }
        return (attributed ? row.number(1) : row).done();
    }

    /** Checks are due the longest idle time after their key's time, so a shorter one moves the key back. */
    long checkTimeAfter(long millis) {
        return Math.max(0, millis + idleMillis - Limits.PRODUCER_IDLE_MS_MAX);
    }
}
