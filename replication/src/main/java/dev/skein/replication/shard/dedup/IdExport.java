package dev.skein.replication.shard.dedup;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.util.List;

/** Reads the remembered message ids of one view of a shard, newest first. One thread at a time. */
public final class IdExport {

    private final StoreReader view;
    private final long sinceMillis;
    private final long expiredMillis;
    private byte[] end = Keys.end(Keys.ID_BLOCKS);
    private boolean done;

    /**
     * @param sinceMillis leaves out the ids before this log time
     * @param expiredMillis the ids of this log time or earlier have left the window
     */
    public IdExport(StoreReader view, long sinceMillis, long expiredMillis) {
        this.view = view;
        this.sinceMillis = sinceMillis;
        this.expiredMillis = expiredMillis;
    }

    /** Reads blocks until they reach a size. Returns false if the chunk got no ids, and no block is left. */
    public boolean addTo(ExportChunk.Builder chunk, int bytesMax) {
        if (done) {
            return false;
        }
        try (Cursor blocks = view.descending(IdBlocks.key(IdBlocks.firstNumber(view)), end)) {
            for (long bytes = 0; !done && (bytes == 0 || bytes < bytesMax); ) {
                done = !blocks.next() || !add(IdBlocks.decode(blocks.value()), chunk);
                if (!done) {
                    end = blocks.key();
                    bytes += blocks.value().length;
                }
            }
        }
        return !done || chunk.getIdsCount() > 0;
    }

    /** Returns whether earlier blocks may have wanted ids. */
    private boolean add(List<IdBlocks.Original> block, ExportChunk.Builder chunk) {
        for (IdBlocks.Original each : Lists.reverse(block)) {
            if (each.timeMillis() >= sinceMillis && each.timeMillis() > expiredMillis) {
                ByteString key = each.key().toByteString();
                chunk.addIdsBuilder()
                        .setChannel(Keys.idChannel(key))
                        .setId(Keys.id(key))
                        .setSerial(each.serial())
                        .setTimeMs(each.timeMillis());
            }
        }
        return IdBlocks.newestMillis(block) >= sinceMillis;
    }
}
