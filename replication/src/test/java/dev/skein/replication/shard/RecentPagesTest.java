package dev.skein.replication.shard;

import static dev.skein.replication.shard.ChangingShard.change;
import static dev.skein.replication.shard.ChangingShard.message;
import static dev.skein.replication.shard.DeletingShard.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.proto.node.v1.ReadFoldedRequest;
import dev.skein.proto.node.v1.ReadFoldedResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What opening a room costs, counted in the messages that are read again. {@link ChangesModelTest} checks the pages. */
class RecentPagesTest {
    private static final int PAGE = 5;

    private final ChangingShard room = new ChangingShard(1);

    private FoldedHistoryResponse first;

    @BeforeEach
    void openTheRoom() {
        for (int serial = 1; serial <= 2 * PAGE; serial++) {
            room.send(message("ann", "m" + serial));
        }
        assertEquals(Optional.empty(), fromMemory("", PAGE));
        first = open("");
    }

    @Test
    void anUnchangedRoomNeedsNoRead() {
        assertSame(first, fromMemory("", PAGE).orElseThrow().getPage());
        assertEquals(List.of(), readAgain(open("bob")));
    }

    @Test
    void aUsersPageOrAnotherSizeNeedsTheStore() {
        assertEquals(Optional.empty(), fromMemory("bob", PAGE));
        assertEquals(Optional.empty(), fromMemory("", PAGE - 1));
    }

    @Test
    void onlyNewAndChangedMessagesAreReadAgain() {
        room.send(message("ann", "m11"));
        room.send(change("bob", "react", 8, "x"));
        room.send(change("ann", "edit", 9, "edited"));
        room.send(change("bob", "read", 10, ""));

        assertEquals(Optional.empty(), fromMemory("", PAGE));
        FoldedHistoryResponse page = open("");
        assertEquals(List.of(8L, 9L, 11L), readAgain(page));
        assertEquals(14, page.getPosition().getSerial());
    }

    @Test
    void oneUsersReactionIsNotAnothers() {
        room.send(change("bob", "react", 10, "x"));

        assertTrue(open("bob").getMessages(PAGE - 1).getReactions(0).getOwn());
        assertFalse(open("ann").getMessages(PAGE - 1).getReactions(0).getOwn());
    }

    @Test
    void aDeletionDropsThePage() {
        room.commands.remove(range(9, 9));

        assertEquals(Optional.empty(), fromMemory("", PAGE));
        assertEquals(List.of(5L, 6L, 7L, 8L, 10L), readAgain(open("")));
    }

    @Test
    void retentionOutdatesThePage() {
        room.shard.policy(policy -> policy.setRetention(Retention.newBuilder().setMessagesPerChannel(2)));
        room.cleanUp();

        assertEquals(Optional.empty(), fromMemory("", PAGE));
        assertEquals(List.of(9L, 10L), serials(open("").getMessagesList()));
    }

    @Test
    void aMessageThatExpiresIsReadEachTime() {
        room.send(message("ann", "brief").setTtlMs(60_000));
        FoldedMessage brief = open("").getMessages(PAGE - 1);

        assertEquals(Optional.empty(), fromMemory("", PAGE));
        assertNotSame(brief, open("").getMessages(PAGE - 1));
    }

    @Test
    void aKeptMessageHoldsNoBytesOfItsEntry() throws IOException {
        ByteString large = message("ann", "x".repeat(60_000)).build().toByteString();
        room.shard.publish(TestShard.bodies(large).setProducer(TestShard.ALICE).setFirstSequence(1));
        room.send(change("ann", "edit", 11, "ok"));

        ByteString producer = open("").getMessages(PAGE - 1).getMessage().getProducer();

        // A ByteString lends its own array to this stream.
        List<Integer> arrays = new ArrayList<>();
        UnsafeByteOperations.unsafeWriteTo(producer, new ArraySizes(arrays));
        assertEquals(List.of(TestShard.ALICE.size()), arrays);
    }

    private static final class ArraySizes extends ByteOutput {
        private final List<Integer> sizes;

        ArraySizes(List<Integer> sizes) {
            this.sizes = sizes;
        }

        @Override
        public void writeLazy(byte[] array, int offset, int length) {
            sizes.add(array.length);
        }

        @Override
        public void writeLazy(ByteBuffer bytes) {
            throw new AssertionError();
        }

        @Override
        public void write(byte value) {
            throw new AssertionError();
        }

        @Override
        public void write(byte[] array, int offset, int length) {
            throw new AssertionError();
        }

        @Override
        public void write(ByteBuffer bytes) {
            throw new AssertionError();
        }
    }

    private FoldedHistoryResponse open(String user) {
        return ChangingShard.page(room.shard, user, 0, PAGE);
    }

    private Optional<ReadFoldedResponse> fromMemory(String user, int limit) {
        return room.shard.machine.readFoldedFromMemory(ReadFoldedRequest.newBuilder()
                .setBytesMax(1 << 20)
                .setPage(FoldedHistoryRequest.newBuilder()
                        .setChannel(TestShard.ROOM)
                        .setLimit(limit))
                .addViewers(user)
                .build());
    }

    @SuppressWarnings("ReferenceEquality") // The same object was not read again.
    private List<Long> readAgain(FoldedHistoryResponse page) {
        return serials(page.getMessagesList().stream()
                .filter(each -> first.getMessagesList().stream().noneMatch(known -> known == each))
                .toList());
    }

    private static List<Long> serials(List<FoldedMessage> messages) {
        return messages.stream().map(each -> each.getMessage().getSerial()).toList();
    }
}
