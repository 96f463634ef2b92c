package dev.skein.replication.shard.read;

import com.google.protobuf.UnsafeByteOperations;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.replication.shard.change.Located;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.row.ErasedBody;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.store.WeakTable;
import dev.skein.wire.ChannelKey;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;

/**
 * A shard's committed entries, for those who read messages. An entry is read and checked as a whole, though it may hold a thousand channels and several pages: so
 * readers share it for as long as it is in memory anyway, which is until the next collection. Keeping it longer would have each collection copy it. Thread-safe.
 */
final class StoredEntries {

    /** A smaller entry costs little more to read than to remember. */
    static final int SHARED_BYTES_MIN = 2 << 10;

    /** Whether a shared entry may hold a message that was trimmed, and erased in the log since it was read. */
    volatile boolean mayHoldErased;

    private final EntrySource log;
    private final PartialReads partialReads = new PartialReads();
    private final WeakTable<StoredEntry> shared = new WeakTable<>();

    StoredEntries(EntrySource log) {
        this.log = log;
    }

    /** What the log has now; empty when it hasn't the entry. */
    Optional<StoredEntry> fromLog(long index) {
        return log.read(index).map(bytes -> new StoredEntry(index, bytes));
    }

    /** The entry, if it is still in memory. */
    Optional<StoredEntry> inMemory(long index) {
        return Optional.ofNullable(shared.get(index));
    }

    /** As {@link #fromLog}, or what the log had a moment ago. */
    Optional<StoredEntry> shared(long index) {
        StoredEntry known = shared.get(index);
        if (known != null) {
            return Optional.of(known);
        }
        Optional<StoredEntry> read = fromLog(index);
        read.filter(entry -> entry.size() >= SHARED_BYTES_MIN).ifPresent(entry -> shared.put(index, entry));
        return read;
    }

    /**
     * A run's messages by serial.
     *
     * @param cost is told how many bytes of the log that took
     */
    LongFunction<PlacedMessage> messages(ChannelKey channel, Run run, IntConsumer cost) {
        Optional<StoredEntry> known = inMemory(run.index());
        return known.isPresent()
                ? whole(index -> known, channel, run, cost)
                : read(channel, run, cost, entryBytes -> false);
    }

    /** The same for a reader that moves forward, as those of the entry's other channels may do at the same time. */
    LongFunction<PlacedMessage> messagesInPassing(ChannelKey channel, Run run, IntConsumer cost) {
        long effort = PlacedRuns.effort(run);
        Optional<StoredEntry> known = inMemory(run.index());
        if (known.isEmpty()) {
            return read(channel, run, cost, entryBytes -> partialReads.prefersWhole(run.index(), effort, entryBytes));
        }
        partialReads.saved(Math.min(effort, known.get().size()));
        return whole(index -> known, channel, run, cost);
    }

    private LongFunction<PlacedMessage> read(ChannelKey channel, Run run, IntConsumer cost, IntPredicate prefersWhole) {
        Optional<List<PlacedMessage>> placed = PlacedRuns.read(log, run, prefersWhole);
        if (placed.isEmpty()) {
            return whole(this::shared, channel, run, cost);
        }
        cost.accept((int) PlacedRuns.cost(run));
        return serial -> placed.get().get((int) (serial - run.firstSerial()));
    }

    private static LongFunction<PlacedMessage> whole(
            LongFunction<Optional<StoredEntry>> entries, ChannelKey channel, Run run, IntConsumer cost) {
        RunMessages messages = RunMessages.read(entries, channel, run);
        cost.accept(messages.entryBytes());
        return messages::at;
    }

    PlacedMessage placed(ChannelKey channel, Located message) {
        return messages(channel, message.run(), bytes -> {}).apply(message.serial());
    }

    MessageBody body(ChannelKey channel, Located message) {
        return body(channel, placed(channel, message), message);
    }

    /** A message may have been erased since the view was taken. The caller then reads again from a new view. */
    static MessageBody body(ChannelKey channel, PlacedMessage placed, Located message) {
        if (ErasedBody.causeOf(placed.body()) != null) {
            throw new EntryMissingException(message.index(), channel.toString(), message.serial());
        }
        // A copy, so that a page does not keep whole entries in memory.
        return MessageFields.decode(
                UnsafeByteOperations.unsafeWrap(placed.body().toByteArray()));
    }
}
