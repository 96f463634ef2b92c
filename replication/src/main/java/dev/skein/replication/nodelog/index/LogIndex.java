package dev.skein.replication.nodelog.index;

import dev.skein.replication.nodelog.NodeLogConfig;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.StorageId;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * What the log knows about its segments and groups, and the saved copy of it that spares a start from reading the
 * sealed segments. The copy is the state at the beginning of one segment; a start replays from there.
 *
 * <p>It is derived data. The segments alone determine it, and any doubt about it leads to a rebuild. The thread that
 * replays or writes saves it, in memory; the maintenance thread makes it durable.
 */
public final class LogIndex implements AutoCloseable {

    public static final String DIRECTORY = "index";

    private static final int VERSION = 1;

    /** Changed pages that end a segment early, beyond the two that each group may be appending to. */
    private static final int UNSAVED_PAGES_MAX = 2_048;

    public final Segments segments;
    public final Groups groups;
    public final IndexDatabase database;
    public final IndexStore store;

    private final StorageId storage;
    private final long createAtBytes;

    /** Whether every record that the groups should have was seen. False until a full replay has been checked. */
    private boolean complete;

    // The first segment that the saved state does not cover; 0 when nothing was saved.
    private volatile int saved;
    private volatile int durable;

    /**
     * An empty index.
     *
     * @param name of its directory inside the log's
     */
    public LogIndex(NodeLogConfig config, StorageId storage, String name) {
        Path directory = config.directory();
        this.storage = storage;
        this.createAtBytes = config.indexFromBytes();
        this.segments = new Segments(directory);
        this.database = new IndexDatabase(directory.resolve(name));
        this.store = new IndexStore(database);
        this.groups = new Groups(segments, store);
    }

    /**
     * Takes over the saved state, if there is one. The segments must have been listed.
     *
     * @throws NodeLogDamagedException when it is not a state of this log
     */
    public void load() throws IOException {
        database.openExisting();
        byte[] row = store.head();
        if (row == null) {
            return;
        }
        try {
            ByteBuffer head = ByteBuffer.wrap(row);
            if (head.getInt() != VERSION || !new StorageId(head.getLong(), head.getLong()).equals(storage)) {
                throw NodeLogDamagedException.inIndex("of another version or storage");
            }
            saved = head.getInt();
            durable = saved;
            complete = head.get() != 0;
            groups.load(head);
            store.forEachSegment(segments::restore);
        } catch (BufferUnderflowException | IllegalStateException malformed) {
            throw NodeLogDamagedException.inIndex("head: " + malformed.getMessage());
        }
    }

    /** The first segment that the saved state does not cover; 0 when nothing was saved. */
    public int firstUnsaved() {
        return saved;
    }

    public boolean isComplete() {
        return complete;
    }

    public void markComplete() {
        complete = true;
    }

    /** Whether a start can do without reading this segment, or reads all of the log anyway. */
    public boolean covers(int segment) {
        return saved == 0 || segment < durable;
    }

    /** Whether so many pages have changed that the log should begin a new segment to have them saved. */
    public boolean isFull() {
        return store.unsavedPages() > UNSAVED_PAGES_MAX + 2 * groups.size() && !database.isCorrupt();
    }

    /** Saves the state: all segments before this one are durable and reflected in it, and nothing of this one is. */
    public void save(int segment) {
        boolean needed = database.exists() || segments.bytes() >= createAtBytes || isFull();
        if (!needed || segment <= saved || database.isCorrupt()) {
            return;
        }
        IndexStore.Batch batch = store.new Batch(saved);
        Runnable segmentsSaved = segments.save(batch, segment);
        byte[] state = groups.save(batch);
        ByteBuffer head = ByteBuffer.allocate(2 * Integer.BYTES + 2 * Long.BYTES + 1 + state.length);
        head.putInt(VERSION).put(storage.bytes()).putInt(segment);
        head.put((byte) (complete ? 1 : 0)).put(state);
        try {
            batch.write(head.array());
        } catch (NodeLogDamagedException corrupt) {
            // The changes stay on the heap until the index has been rebuilt.
            return;
        }
        segmentsSaved.run();
        groups.saved();
        saved = segment;
    }

    /** Makes the saved state durable. Blocks for the disk. */
    public void persist() {
        int segment = saved;
        if (segment > durable) {
            database.flush();
            durable = segment;
        }
    }

    @Override
    public void close() {
        segments.close();
        database.close();
    }
}
