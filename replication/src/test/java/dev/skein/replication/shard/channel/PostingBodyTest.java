package dev.skein.replication.shard.channel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.replication.shard.index.PostingCursor;
import dev.skein.replication.shard.index.PostingRow;
import dev.skein.replication.shard.index.SortedPostings;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.wire.ByteRange;
import java.util.List;
import org.junit.jupiter.api.Test;

class PostingBodyTest {

    @Test
    void expiryReadsTheTotalsOfARunWithAndWithoutPlaces() {
        List<Slice> slices =
                List.of(new Slice(0, 300, 2, 70_000), new Slice(1, 0, 1, 70_200), new Slice(2, 5, 4, 71_000));
        Run run = new Run(10, 3, 5_000, 7, 900, slices);
        SliceLocator locator = slice -> slice.section() == 1 ? null : new Slice.Place(40_000, 130, 260, 12);
        PostingRow.Writer row = new PostingRow.Writer(3, 5_000, 1);
        row.add(new ByteRange(new byte[] {'c'}, 0, 1), PostingBody.encode(run, locator, new RowWriter()), 0, 0);

        PostingCursor posting = new SortedPostings(List.of(new PostingRow(row.done()))).read(0, new PostingCursor());

        assertEquals(900, PostingBody.bytes(posting));
        assertEquals(71_003, PostingBody.lastShardSerial(posting));
        assertEquals(16, posting.lastSerial());
    }
}
