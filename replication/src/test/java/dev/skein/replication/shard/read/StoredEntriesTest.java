package dev.skein.replication.shard.read;

import static dev.skein.replication.shard.TestShard.ROOM;
import static dev.skein.replication.shard.TestShard.part;
import static dev.skein.replication.shard.TestShard.to;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.shard.TestShard;
import dev.skein.replication.store.InMemoryShardStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class StoredEntriesTest {

    private static final String OTHER = "default:other";
    private static final String LONG = "x".repeat(StoredEntries.SHARED_BYTES_MIN);
    private static final long INDEX = 2;

    private final TestShard shard = TestShard.withPolicy(new InMemoryShardStore());
    private final List<Long> asked = new ArrayList<>();
    private final StoredEntries entries = new StoredEntries(index -> {
        asked.add(index);
        return Optional.ofNullable(shard.log.get(index));
    });

    @BeforeEach
    void publish() {
        shard.publish(to(ROOM, "a", "b").addChannels(part(OTHER, LONG)));
    }

    @Test
    void pagesAndChannelsShareAnEntryThatIsInMemory() {
        StoredEntry inUse = entries.shared(INDEX).orElseThrow();

        assertEquals(List.of("a"), page(ROOM, 1));
        assertEquals(List.of("b"), page(ROOM, 2));
        assertEquals(List.of(LONG), page(OTHER, 1));

        assertSame(inUse, entries.shared(INDEX).orElseThrow());
        assertEquals(List.of(INDEX), asked);
    }

    @Test
    void anEntryThatWasMissingIsLookedForAgain() {
        ByteString entry = shard.log.remove(INDEX);
        assertThrows(EntryMissingException.class, () -> page(ROOM, 1));

        shard.log.put(INDEX, entry);

        assertEquals(List.of("a"), page(ROOM, 1));
    }

    @Test
    void aDumpShowsWhatTheLogHasNow() {
        assertEquals(List.of("a", "b"), shard.texts(ROOM));

        shard.log.remove(INDEX);

        assertThrows(EntryMissingException.class, shard::dump);
    }

    private List<String> page(String channel, long serial) {
        ChannelQuery one = ChannelQuery.forward(channel, serial, 1, 1);
        return TestShard.texts(new PageReader(shard.store, entries, one, 0).read());
    }
}
