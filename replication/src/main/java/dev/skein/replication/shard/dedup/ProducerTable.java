package dev.skein.replication.shard.dedup;

import com.google.common.hash.Hashing;
import com.google.common.primitives.UnsignedLongs;
import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RecentRows;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.Cursor;
import dev.skein.wire.ReceiptRuns;
import dev.skein.wire.SectionView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes publishes idempotent by producer sequence. A producer's sequences are contiguous per shard. The last
 * {@value Limits#PRODUCER_SEQUENCES_REMEMBERED} are remembered with the section they came in.
 *
 * <p>A section refused by its channel (failed condition, message id conflict) has consumed its sequences and its refusal is
 * remembered: a retry gets the same refusal, and the publishes pipelined behind it go on. A section refused here has consumed
 * nothing.
 *
 * <p>From level 2 on, a section's sequences are also forgotten once the producer has confirmed all of them.
 *
 * <p>From level 8 on, a user's producer is stored under a hash of its id and its owner. History shows producer ids, but
 * a user who sends another's id reaches only a producer of their own.
 *
 * <p>From level 9 on, a user's producer is provisional until it stores something other than a read marker. It then
 * lives for minutes from its first section, so neither refusals nor a user who may only read leave lasting rows.
 *
 * <p>What is forgotten is decided by sequence distance and log time alone; rows are removed later, some at a time.
 */
public final class ProducerTable {

    private static final int RECENT_MAX = 256;

    /** Rows are removed once this many sequences too many have gathered. Each may be a row, and the entry that removes them waits for all. */
    public static final int SURPLUS_MAX = 64;

    /** Silent producers looked at per entry, so that none takes long. */
    private static final int CHECKS_PER_ENTRY = 4;

    /** Confirmed sections removed per section applied: more than one, so that a backlog shrinks. */
    private static final int CONFIRMED_PER_SECTION = 64;

    private final PendingWrites writes;
    private final Progress progress;
    private final RecentRows<ByteString, Producer> producers = new RecentRows<>(() -> RECENT_MAX, this::stored);

    private final TimedKeys checks;

    public ProducerTable(PendingWrites writes, Progress progress) {
        this.writes = writes;
        this.progress = progress;
        this.checks = new TimedKeys(writes, Keys.PRODUCER_CHECKS);
    }

    /** Whether a message of a section is the one that a remembered mark stands for. */
    public interface MarkTest {
        boolean matches(int ordinal, int mark);
    }

    /** Checks the sequences. A message whose mark differs is still a retry if {@code earlierForm} matches. */
    public SequenceVerdict check(SectionView section, int[] marks, MarkTest earlierForm) {
        long first = section.firstSequence();
        Producer own = known(storedId(section));
        Producer producer = own == null ? unattributed(section) : own;
        if (producer == null) {
            return first == 1
                    ? new SequenceVerdict.Fresh(List.of())
                    : new SequenceVerdict.Refuse(Refusals.unknownProducer(section.producer(), first));
        }
        if (first > producer.last + 1) {
            return new SequenceVerdict.Refuse(Refusals.gap(first, producer.last + 1));
        }
        if (first == producer.last + 1) {
            return new SequenceVerdict.Fresh(List.of());
        }
        long forgotten = Math.max(producer.last - Limits.PRODUCER_SEQUENCES_REMEMBERED, producer.rememberedFrom - 1);
        if (first <= forgotten) {
            return new SequenceVerdict.Refuse(Refusals.tooOld(first, forgotten));
        }
        return compare(section, marks, producer, (i, mark) -> marks[i] == mark || earlierForm.matches(i, mark));
    }

    /**
     * Consumes the sequences of the section's messages from {@code from} on.
     *
     * @param lasting whether the section ends a producer's provisional state
     */
    public void remember(SectionView section, int from, int[] marks, Publication publication, boolean lasting) {
        ByteString id = storedId(section);
        Producer producer = known(id);
        if (producer == null) {
            Producer earlier = unattributed(section);
            boolean provisional = !lasting && earlier == null;
            producer = start(id, provisional ? Limits.PROVISIONAL_PRODUCER_MS_MAX : idleMillis(section));
            producer.provisional = provisional;
            if (earlier != null) {
                copySections(earlier, producer);
            }
        } else if (producer.provisional && lasting) {
            producer.provisional = false;
            producer.idleMillis = idleMillis(section);
        }
        if (!producer.provisional || producer.last == 0) {
            producer.lastTime = progress.logTime;
        }
        producer.attributed = progress.hasLevel(FeatureLevel.IDENTITY);
        RememberedSection remembered = RememberedSection.of(section, from, marks, publication);
        writes.put(Keys.sequence(id, remembered.first()), remembered.row());
        producer.sections.add(remembered.first());
        producer.last = remembered.last();
        producers.changed(producer);
        if (section.confirmedSequence() != 0 && progress.isBounded()) {
            removeSections(producer, confirmed(section), CONFIRMED_PER_SECTION);
        }
        if (producer.last - producer.rememberedFrom > Limits.PRODUCER_SEQUENCES_REMEMBERED + SURPLUS_MAX) {
            removeSections(producer, producer.last - Limits.PRODUCER_SEQUENCES_REMEMBERED);
        }
    }

    /** Nobody knows whose a producer from before level 8 is, so each user who sends its id continues from a copy. */
    private @Nullable Producer unattributed(SectionView section) {
        Producer earlier = known(section.producer());
        return earlier == null || earlier.attributed ? null : earlier;
    }

    private void copySections(Producer from, Producer to) {
        to.rememberedFrom = from.rememberedFrom;
        for (long first = from.rememberedFrom; first <= from.last; ) {
            byte[] row = writes.get(Keys.sequence(from.id, first));
            if (row == null) {
                throw new StateBrokenException("sequence " + first + " should be remembered but isn't");
            }
            writes.put(Keys.sequence(to.id, first), row);
            to.sections.add(first);
            first = RememberedSection.end(first, row);
        }
    }

    private ByteString storedId(SectionView section) {
        long owner = section.owner();
        if (owner == 0 || !progress.hasLevel(FeatureLevel.IDENTITY)) {
            return section.producer();
        }
        byte[] hash = Hashing.sha256()
                .newHasher()
                .putBytes(section.producer().asReadOnlyByteBuffer())
                .putLong(owner)
                .hash()
                .asBytes();
        return ByteString.copyFrom(hash, 0, Keys.PRODUCER_BYTES);
    }

    private static long confirmed(SectionView section) {
        long before = section.firstSequence() - 1;
        return Long.compareUnsigned(section.confirmedSequence(), before) < 0 ? section.confirmedSequence() : before;
    }

    /** No producer can be removed before this log time. */
    public long nextCheckTime() {
        byte[] first = checks.first();
        return first == null ? Long.MAX_VALUE : dueTime(first);
    }

    /**
     * Removes producers that fell silent long ago: a few, and more until a budget is used up.
     *
     * @param rowsMax the budget, in rows
     */
    public void sweep(long rowsMax) {
        for (long i = 0, rows = 0; i < CHECKS_PER_ENTRY || rows < rowsMax; i++) {
            byte[] first = checks.first();
            if (first == null || progress.logTime < dueTime(first)) {
                return;
            }
            rows += checkSilence(Keys.timedId(first), first);
        }
    }

    private static long dueTime(byte[] checkKey) {
        return Keys.number(checkKey) + Limits.PRODUCER_IDLE_MS_MAX + 1;
    }

    public void settle() {
        producers.settle(producer -> writes.put(Keys.producer(producer.id), producer.row()));
    }

    private SequenceVerdict compare(SectionView section, int[] marks, Producer producer, MarkTest test) {
        long first = section.firstSequence();
        int seen = (int) Math.min(marks.length, producer.last - first + 1);
        RememberedSection original = remembered(producer.id, producer, first);
        if (original.refusal() != null) {
            return seenRefused(original, first, marks, test);
        }
        boolean whole = section.atomic() || section.hasExpectedLastSerial();
        if (whole && original.last() < first + marks.length - 1) {
            return new SequenceVerdict.Refuse(Refusals.reused(first));
        }
        ReceiptRuns receipts = new ReceiptRuns(progress.epoch());
        for (int i = 0; i < seen; i++) {
            long sequence = first + i;
            if (sequence > original.last()) {
                original = remembered(producer.id, producer, sequence);
            }
            if (original.refusal() != null || !test.matches(i, original.mark(sequence))) {
                return new SequenceVerdict.Refuse(Refusals.reused(sequence));
            }
            original.receipt(sequence, receipts);
        }
        return seen == marks.length
                ? new SequenceVerdict.Seen(new PublishOutcome.Accepted(receipts.build()))
                : new SequenceVerdict.Fresh(receipts.build());
    }

    /** A refusal is only repeated to the very section that got it. */
    private static SequenceVerdict seenRefused(RememberedSection original, long first, int[] marks, MarkTest test) {
        boolean same = original.first() == first && original.marks().length == marks.length;
        for (int i = 0; same && i < marks.length; i++) {
            same = test.matches(i, original.mark(first + i));
        }
        return same && original.refusal() != null
                ? new SequenceVerdict.Seen(new PublishOutcome.Refused(original.refusal()))
                : new SequenceVerdict.Refuse(Refusals.reused(first));
    }

    private RememberedSection remembered(ByteString id, Producer producer, long sequence) {
        long start = producer.sections.startOf(sequence);
        RememberedSection section = start == SectionStarts.UNKNOWN
                ? lookUp(id, sequence)
                : read(start, writes.get(Keys.sequence(id, start)));
        if (section == null || sequence > section.last()) {
            throw new StateBrokenException("sequence " + sequence + " should be remembered but isn't");
        }
        return section;
    }

    private @Nullable RememberedSection lookUp(ByteString id, long sequence) {
        try (Cursor rows = writes.descending(Keys.sequence(id, 0), Keys.sequence(id, sequence + 1))) {
            return rows.next() ? read(Keys.lastNumber(rows.key()), rows.value()) : null;
        }
    }

    private @Nullable RememberedSection read(long start, byte @Nullable [] row) {
        return row == null ? null : RememberedSection.read(start, progress.epoch(), row);
    }

    /** The producer, unless it is unknown or was silent for too long. */
    private @Nullable Producer known(ByteString id) {
        Producer producer = producers.get(id);
        boolean gone = producer.last == 0 || isSilent(producer);
        return gone ? null : producer;
    }

    /** Unknown ones are found in memory too. */
    private Producer stored(ByteString id) {
        return Producer.read(id, writes.get(Keys.producer(id)));
    }

    private long idleMillis(SectionView section) {
        return section.producerIdleMillis() == 0 || !progress.hasLevel(FeatureLevel.CROWDS)
                ? Limits.PRODUCER_IDLE_MS_MAX
                : UnsignedLongs.min(section.producerIdleMillis(), Limits.PRODUCER_IDLE_MS_MAX);
    }

    private Producer start(ByteString id, long idleMillis) {
        Producer producer = producers.get(id);
        producer.idleMillis = idleMillis;
        if (producer.last == 0) {
            producer.checkTime = producer.checkTimeAfter(progress.logTime);
            checks.add(producer.checkTime, id);
        } else {
            removeSections(producer, producer.last);
        }
        producer.last = 0;
        producer.rememberedFrom = 1;

        return producer;
    }

    private boolean isSilent(Producer producer) {
        return progress.logTime - producer.lastTime > producer.idleMillis;
    }

    /** Looks at a producer again later, or removes it. Returns how many of its rows that took, at least 1. */
    private int checkSilence(ByteString id, byte[] checkKey) {
        checks.remove(checkKey);
        Producer producer = producers.get(id);
        if (producer.last != 0 && !isSilent(producer)) {
            producer.checkTime = producer.checkTimeAfter(producer.lastTime);
            checks.add(producer.checkTime, id);
            producers.changed(producer);
            return 1;
        }
        int sections = removeSections(producer, producer.last, Integer.MAX_VALUE);
        producers.remove(id);
        writes.remove(Keys.producer(id));
        return 1 + sections;
    }

    /** Removes the sections that end at or before a sequence. */
    private void removeSections(Producer producer, long upTo) {
        removeSections(producer, upTo, Integer.MAX_VALUE);
    }

    /** The same, but at most so many; returns how many. */
    private int removeSections(Producer producer, long upTo, int max) {
        int removed = 0;
        for (; removed < max && producer.rememberedFrom <= upTo; removed++) {
            long next = endOfFirst(producer);
            if (next - 1 > upTo) {
                break;
            }
            writes.remove(Keys.sequence(producer.id, producer.rememberedFrom));
            producer.rememberedFrom = next;
        }
        producer.sections.removeBelow(producer.rememberedFrom);
        return removed;
    }

    /** One after the first remembered section's last sequence. Never by a cursor, for which the store would write all that it has gathered. */
    private long endOfFirst(Producer producer) {
        long first = producer.rememberedFrom;
        long known = first == producer.last ? first + 1 : producer.sections.startAfter(first);
        if (known != SectionStarts.UNKNOWN) {
            return known;
        }
        byte[] row = writes.get(Keys.sequence(producer.id, first));
        long end = row == null ? first : RememberedSection.end(first, row);
        if (end == first) {
            throw new StateBrokenException("sequence " + first + " should be remembered but isn't");
        }
        return end;
    }
}
