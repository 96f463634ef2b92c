package dev.skein.replication.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.skein.core.ByteBudget;
import dev.skein.core.Limits;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ConsumerCommand;
import dev.skein.proto.replication.v1.PresenceChange;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.LeaderStages;
import dev.skein.replication.Mutation;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.PublishRetries;
import dev.skein.replication.presence.PresenceOutcome;
import dev.skein.replication.shard.CommandOutcome;
import dev.skein.replication.shard.read.BlockChecksums;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns sections into entries: what waits together travels together, byte for byte as it came.
 *
 * <p>With no entry in flight a publish is proposed at once, so an idle shard adds no delay. Behind others, publishes gather until
 * {@value #GATHER_BYTES} bytes or until the {@link EntrySpacing} since the last entry has passed; with
 * {@link Limits#ENTRIES_IN_FLIGHT_MAX} in flight they wait for the next completion. The queue is bounded in bytes, and so is what all
 * shards of the node have queued and in flight together; beyond that publishes are refused as OVERLOADED, and so they are while commits
 * take much longer than they must.
 *
 * <p>One lock guards everything; under it only queueing, entry building and the hand-over to the log happen, which keeps the
 * order of the calls. Outcomes are told outside it, on the thread that knows them: consumers only queue.
 */
final class Proposer {

    private static final Logger LOG = LoggerFactory.getLogger(Proposer.class);

    /** An entry of this size costs little more than its bytes. */
    static final int GATHER_BYTES = 64 << 10;

    /** With less under way a late commit has another cause, a lost follower or a slow disk. */
    private static final long BUSY_BYTES = 1 << 20;

    /** After a standstill the delay says how long it was, not how much there is to do. */
    private static final long RETRY_AFTER_MILLIS_MAX = 1_000;

    /** Removals and imports in flight. Reached: they are refused as OVERLOADED. */
    private static final int COMMANDS_IN_FLIGHT_MAX = 256;

    /** Voters forward publishes right behind their votes, so a winning candidate needs only a part of this. */
    private static final long ELECTION_WAIT_MILLIS = 200;

    private static final long ANY_TERM = -1;

    private final Supplier<ShardLog> log;
    private final LogClock clock;
    private final TimeSource time;
    private final ByteBudget unapplied;
    private final ScheduledExecutorService timer;
    private final LongSupplier logTimeMillis;
    private final EntrySpacing spacing = new EntrySpacing();
    private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
    private final PublishRetries retries = new PublishRetries();

    private volatile boolean commitsAreLate;
    private long queueBytes;
    private int inFlight;
    private int presenceInFlight;
    private int commandsInFlight;

    /** Entries in flight without publishes: trims, and now and then a policy. */
    private int bareInFlight;

    private boolean lingering;
    private List<ShardEntry> delayedCleanup = List.of();
    /** Publishes are queued although the proposer is closed. */
    private boolean awaitsElection;

    private long lastProposedNanos;
    // The term in which this replica leads and has its policy in force; 0 while it may not propose publishes.
    private long term;
    // Counts the openings: an entry counts as in flight only in the one it was proposed in.
    private long opening;

    Proposer(
            Supplier<ShardLog> log,
            LogClock clock,
            TimeSource time,
            ByteBudget unapplied,
            ScheduledExecutorService timer,
            LongSupplier logTimeMillis) {
        this.log = log;
        this.clock = clock;
        this.time = time;
        this.unapplied = unapplied;
        this.timer = timer;
        this.logTimeMillis = logTimeMillis;
    }

    /** Opens the proposer for a term. */
    synchronized void open(long newTerm) {
        if (newTerm != term) {
            clock.start(logTimeMillis.getAsLong());
            term = newTerm;
            opening++;
            delayedCleanup = List.of();
            inFlight = 0;
            presenceInFlight = 0;
            commandsInFlight = 0;
            bareInFlight = 0;
            awaitsElection = false;
            if (!queue.isEmpty()) {
                // The caller may be the apply thread.
                linger(0);
            }
        }
    }

    /** Queues publishes while this replica is a candidate. Unless the proposer opens soon, they are refused. */
    synchronized void awaitElection(Supplier<Error> whenLost) {
        if (term == 0 && !awaitsElection) {
            awaitsElection = true;
            timer.schedule(() -> loseElection(whenLost.get()), ELECTION_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Refuses the publishes that await an election. An open proposer stays open. */
    void loseElection(Error why) {
        close(0, why);
    }

    /** Closes it: what waits was never proposed and is refused as such. */
    void close(Error why) {
        close(ANY_TERM, why);
    }

    /** Closes it if it is open for this term. */
    void close(long onlyTerm, Error why) {
        List<Waiting> refused;
        synchronized (this) {
            if (onlyTerm != ANY_TERM && onlyTerm != term) {
                return;
            }
            term = 0;
            awaitsElection = false;
            refused = new ArrayList<>(queue);
            queue.clear();
            unapplied.giveBack(queueBytes);
            queueBytes = 0;
        }
        refused.forEach(waiting -> complete(waiting.whenDone(), new PublishOutcome.Refused(why)));
    }

    synchronized boolean isOpen() {
        return term != 0;
    }

    synchronized long queueBytes() {
        return queueBytes;
    }

    /** Queues a publish, unless it is the retry of one that is in flight, and proposes what may be proposed. */
    void publish(SectionView section, Consumer<PublishOutcome> whenDone, Supplier<Error> whenClosed) {
        retries.send(section, commitsAreLate, whenDone, told -> enqueue(section, told, whenClosed));
    }

    private void enqueue(SectionView section, Consumer<PublishOutcome> whenDone, Supplier<Error> whenClosed) {
        int bytes = section.size();
        Error refusal = null;
        synchronized (this) {
            if (term == 0 && !awaitsElection) {
                refusal = whenClosed.get();
            } else if (queueBytes + bytes > Limits.PROPOSE_QUEUE_BYTES_MAX
                    || queue.size() >= Limits.PROPOSE_QUEUE_PUBLISHES_MAX) {
                refusal = Errors.overloaded("shard queue: " + Limits.PROPOSE_QUEUE_BYTES_MAX + " bytes or "
                        + Limits.PROPOSE_QUEUE_PUBLISHES_MAX + " publishes waiting (expected: fewer)");
            } else if (isLate()) {
                refusal = late(spacing.delayMillis());
            } else if (!unapplied.take(bytes)) {
                refusal = Errors.overloaded(
                        "node: " + unapplied.max() + " bytes of publishes in flight (expected: fewer)");
            } else {
                queue.add(new Waiting(section, bytes, whenDone, time.nanoTime()));
                queueBytes += bytes;
                proposeWhatMayGo();
            }
        }
        if (refusal != null) {
            complete(whenDone, new PublishOutcome.Refused(refusal));
        }
    }

    /** Whether more would only wait. With nothing in flight nobody would learn that it is over. */
    private boolean isLate() {
        return term != 0
                && inFlight > 0
                && unapplied.taken() > BUSY_BYTES
                && spacing.delayMillis() > Limits.COMMIT_DELAY_MS_MAX;
    }

    /** Proposes a new policy ahead of everything queued, whether or not the proposer is open. */
    synchronized void proposePolicy(ShardPolicy policy, long inTerm) {
        delayedCleanup = List.of();
        if (term == 0) {
            clock.start(logTimeMillis.getAsLong());
        }
        propose(
                ShardEntry.newBuilder()
                        .setTimeMs(clock.stamp())
                        .setPolicy(policy)
                        .build()
                        .toByteString()
                        .asReadOnlyByteBuffer(),
                List.of(),
                inTerm);
    }

    /** The log time for a round of cleanup; empty while the proposer is closed or an earlier round is under way. */
    synchronized OptionalLong cleanupTime() {
        return term == 0 || bareInFlight > 0 || !delayedCleanup.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(clock.stamp());
    }

    /** Proposes entries without publishes, ahead of everything queued. */
    synchronized void proposeCleanup(List<ShardEntry> round) {
        for (int i = 0; i < round.size() && term != 0; i++) {
            propose(round.get(i).toByteString().asReadOnlyByteBuffer(), List.of(), term);
        }
    }

    /** The same after a delay, unless the term or the policy changes first. */
    synchronized void proposeCleanup(List<ShardEntry> round, long delayMillis) {
        delayedCleanup = round;
        timer.schedule(this::proposeDelayedCleanup, delayMillis, TimeUnit.MILLISECONDS);
    }

    private synchronized void proposeDelayedCleanup() {
        List<ShardEntry> round = delayedCleanup;
        delayedCleanup = List.of();
        proposeCleanup(round);
    }

    /** Proposes an entry that only tells the time, unless there are others. */
    synchronized void proposeNothing() {
        if (term != 0 && inFlight == 0) {
            ShardEntry entry = ShardEntry.newBuilder().setTimeMs(clock.stamp()).build();
            propose(entry.toByteString().asReadOnlyByteBuffer(), List.of(), term);
        }
    }

    /** Proposes a change of presence at once, in an entry of its own: whoever makes them gathers them. */
    void presence(PresenceChange change, Consumer<PresenceOutcome> whenDone, Error whenClosed) {
        Error refusal = null;
        synchronized (this) {
            if (term == 0) {
                refusal = whenClosed;
            } else if (presenceInFlight >= Limits.PRESENCE_CHANGES_IN_FLIGHT_MAX) {
                refusal = Errors.overloaded("presence changes in flight: " + presenceInFlight + " (expected: fewer)");
            } else {
                presenceInFlight++;
                ShardEntry entry = ShardEntry.newBuilder()
                        .setTimeMs(clock.stamp())
                        .addPresence(change)
                        .build();
                log.get()
                        .propose(
                                entry.toByteString().asReadOnlyByteBuffer(),
                                term,
                                new ProposedPresence(whenDone, opening));
            }
        }
        if (refusal != null) {
            whenDone.accept(new PresenceOutcome.Refused(refusal));
        }
    }

    /**
     * Proposes a removal or an import at once, in an entry of its own.
     *
     * @param untimed the serialised entry without its time
     */
    void command(ByteString untimed, Consumer<CommandOutcome> whenDone, Supplier<Error> whenClosed) {
        command(untimed, false, whenDone, whenClosed);
    }

    /** @param withChecksums whether to add {@link BlockChecksums}, so that its messages can be read by offset */
    void command(
            ByteString untimed, boolean withChecksums, Consumer<CommandOutcome> whenDone, Supplier<Error> whenClosed) {
        Error refusal = null;
        synchronized (this) {
            if (term == 0) {
                refusal = whenClosed.get();
            } else if (commandsInFlight >= COMMANDS_IN_FLIGHT_MAX) {
                refusal =
                        Errors.overloaded("removals and imports in flight: " + commandsInFlight + " (expected: fewer)");
            } else if (!unapplied.take(untimed.size())) {
                refusal = Errors.overloaded("node: " + unapplied.max() + " bytes in flight (expected: fewer)");
            } else {
                commandsInFlight++;
                ByteBuffer entry = stamped(untimed, withChecksums);
                log.get().propose(entry, term, new ProposedCommand(whenDone, untimed.size(), opening));
            }
        }
        if (refusal != null) {
            whenDone.accept(new CommandOutcome.Refused(refusal));
        }
    }

    /**
     * Proposes the progress of a consumer group at once, in an entry of its own. It is not refused under load, because
     * each dispatcher limits what it has in flight, and a refusal would end all its leases.
     */
    void consumers(ConsumerCommand command, Consumer<Optional<Error>> whenDone, Supplier<Error> whenClosed) {
        ByteString untimed =
                ShardEntry.newBuilder().addConsumers(command).build().toByteString();
        synchronized (this) {
            if (term != 0) {
                log.get().propose(stamped(untimed, false), term, new ProposedProgress(whenDone, time.nanoTime()));
                return;
            }
        }
        whenDone.accept(Optional.of(whenClosed.get()));
    }

    private ByteBuffer stamped(ByteString untimed, boolean withChecksums) {
        ByteString stamp =
                ShardEntry.newBuilder().setTimeMs(clock.stamp()).build().toByteString();
        int size = stamp.size() + untimed.size();
        byte[] entry = new byte[size + (withChecksums ? BlockChecksums.bytesFor(size) : 0)];
        stamp.concat(untimed).copyTo(entry, 0);
        if (entry.length > size) {
            BlockChecksums.write(entry);
        }
        return ByteBuffer.wrap(entry);
    }

    private void proposeWhatMayGo() {
        while (term != 0 && !queue.isEmpty() && inFlight < Limits.ENTRIES_IN_FLIGHT_MAX) {
            if (inFlight > 0 && queueBytes < GATHER_BYTES) {
                long left = spacing.next(lastProposedNanos) - time.nanoTime();
                if (left > 0) {
                    linger(left);
                    return;
                }
            }
            proposeOne();
        }
    }

    private void proposeOne() {
        List<Waiting> taken = new ArrayList<>();
        int bytes = 0;
        Waiting next = queue.peek();
        while (next != null && (taken.isEmpty() || bytes + next.bytes() <= Limits.ENTRY_BYTES_MAX)) {
            queue.poll();
            taken.add(next);
            bytes += next.bytes();
            next = queue.peek();
        }
        queueBytes -= bytes;
        propose(encode(clock.stamp(), taken), taken, term);
    }

    private void propose(ByteBuffer entry, List<Waiting> publishes, long inTerm) {
        boolean counted = inTerm == term;
        if (counted) {
            inFlight++;
            bareInFlight += publishes.isEmpty() ? 1 : 0;
        }
        lastProposedNanos = time.nanoTime();
        ProposedEntry proposal = new ProposedEntry(publishes, counted ? opening : 0, lastProposedNanos);
        log.get().propose(entry, inTerm, proposal);
    }

    /** A {@link ShardEntry} around the sections' own bytes. */
    private ByteBuffer encode(long timeMillis, List<Waiting> publishes) {
        int size = CodedOutputStream.computeUInt64Size(ShardEntry.TIME_MS_FIELD_NUMBER, timeMillis);
        for (Waiting each : publishes) {
            size += CodedOutputStream.computeTagSize(ShardEntry.SECTIONS_FIELD_NUMBER)
                    + CodedOutputStream.computeUInt32SizeNoTag(each.bytes())
                    + each.bytes();
        }
        byte[] entry = new byte[size + BlockChecksums.bytesFor(size)];
        CodedOutputStream out = CodedOutputStream.newInstance(entry, 0, size);
        try {
            out.writeUInt64(ShardEntry.TIME_MS_FIELD_NUMBER, timeMillis);
            for (Waiting each : publishes) {
                out.writeBytes(ShardEntry.SECTIONS_FIELD_NUMBER, each.section().bytes());
            }
            out.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        if (entry.length > size) {
            BlockChecksums.write(entry);
        }
        return ByteBuffer.wrap(entry);
    }

    private void linger(long nanos) {
        if (!lingering) {
            lingering = true;
            timer.schedule(this::afterLinger, nanos, TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void afterLinger() {
        lingering = false;
        proposeWhatMayGo();
    }

    private synchronized void finished(ProposedEntry entry) {
        if (term != 0 && entry.countedIn == opening) {
            inFlight--;
            bareInFlight -= entry.publishes.isEmpty() ? 1 : 0;
            long now = time.nanoTime();
            spacing.committed(now - entry.proposedNanos, now);
            commitsAreLate = spacing.delayMillis() > Limits.COMMIT_DELAY_MS_MAX;
            proposeWhatMayGo();
        }
    }

    private static void complete(Consumer<PublishOutcome> whenDone, PublishOutcome outcome) {
        try {
            whenDone.accept(outcome);
        } catch (RuntimeException defect) {
            LOG.error("a publish callback failed", defect);
        }
        if (Mutation.THROWING_COMPLETION.isOnTheTime(1_000)) {
            throw new IllegalStateException(Mutation.THROWING_COMPLETION.word());
        }
    }

    /** What waits now is done by the time that it names. */
    private static Error late(long millis) {
        String text = "shard: commits take " + millis + " ms longer than they must (expected: at most "
                + Limits.COMMIT_DELAY_MS_MAX + ")";
        return Errors.overloaded(text, (int) Math.min(RETRY_AFTER_MILLIS_MAX, millis));
    }

    private record Waiting(SectionView section, int bytes, Consumer<PublishOutcome> whenDone, long queuedNanos) {}

    /** An entry on its way; the sections' outcomes arrive in their order. */
    final class ProposedEntry implements Proposal {

        private final List<Waiting> publishes;
        // The opening in which the entry counts as in flight; 0 when it doesn't.
        private final long countedIn;
        private final long proposedNanos;

        ProposedEntry(List<Waiting> publishes, long countedIn, long proposedNanos) {
            this.publishes = publishes;
            this.countedIn = countedIn;
            this.proposedNanos = proposedNanos;
        }

        /** The entry was applied here and is visible to readers. */
        void applied(List<PublishOutcome> outcomes, long syncedNanos, long committedNanos) {
            giveBack();
            var instants = new LeaderStages.Entry(proposedNanos, syncedNanos, committedNanos, time.nanoTime());
            for (int i = 0; i < publishes.size(); i++) {
                Waiting publish = publishes.get(i);
                complete(
                        publish.whenDone(),
                        outcomes.get(i) instanceof PublishOutcome.Accepted accepted
                                ? new PublishOutcome.Accepted(
                                        accepted.runs(), instants.ofSection(publish.queuedNanos()))
                                : outcomes.get(i));
            }
            finished(this);
        }

        long proposedNanos() {
            return proposedNanos;
        }

        private void giveBack() {
            long bytes = 0;
            for (Waiting publish : publishes) {
                bytes += publish.bytes();
            }
            unapplied.giveBack(bytes);
        }

        @Override
        public void failed(Error error) {
            giveBack();
            publishes.forEach(publish -> complete(publish.whenDone(), new PublishOutcome.Refused(error)));
            finished(this);
        }
    }

    /** An entry with a change of presence, on its way. */
    final class ProposedPresence implements Proposal {

        private final Consumer<PresenceOutcome> whenDone;
        private final long countedIn;

        ProposedPresence(Consumer<PresenceOutcome> whenDone, long countedIn) {
            this.whenDone = whenDone;
            this.countedIn = countedIn;
        }

        /** The entry was applied here and is visible to readers. */
        void applied(List<PresenceOutcome> outcomes) {
            tell(
                    outcomes.isEmpty()
                            ? new PresenceOutcome.Refused(
                                    Errors.of(Reason.REASON_OUTCOME_UNKNOWN, "change of presence: applied before"))
                            : outcomes.get(0));
        }

        @Override
        public void failed(Error error) {
            tell(new PresenceOutcome.Refused(error));
        }

        private void tell(PresenceOutcome outcome) {
            synchronized (Proposer.this) {
                if (countedIn == opening) {
                    presenceInFlight--;
                }
            }
            try {
                whenDone.accept(outcome);
            } catch (RuntimeException defect) {
                LOG.error("a publish callback failed", defect);
            }
        }
    }

    /** An entry with the progress of a consumer group, on its way. */
    record ProposedProgress(Consumer<Optional<Error>> whenDone, long proposedNanos) implements Proposal {

        /** The entry was applied here and is visible to readers. */
        void applied(List<Optional<Error>> refusals) {
            whenDone.accept(
                    refusals.isEmpty()
                            ? Optional.of(Errors.of(Reason.REASON_OUTCOME_UNKNOWN, "entry: applied before"))
                            : refusals.get(0));
        }

        @Override
        public void failed(Error error) {
            whenDone.accept(Optional.of(error));
        }
    }

    /** An entry with a removal or an import, on its way. */
    final class ProposedCommand implements Proposal {
        private final Consumer<CommandOutcome> whenDone;
        private final int bytes;
        private final long countedIn;

        ProposedCommand(Consumer<CommandOutcome> whenDone, int bytes, long countedIn) {
            this.whenDone = whenDone;
            this.bytes = bytes;
            this.countedIn = countedIn;
        }

        /** The entry was applied here and is visible to readers. */
        void applied(Optional<CommandOutcome> outcome) {
            tell(outcome.orElseGet(() ->
                    new CommandOutcome.Refused(Errors.of(Reason.REASON_OUTCOME_UNKNOWN, "entry: applied before"))));
        }

        @Override
        public void failed(Error error) {
            tell(new CommandOutcome.Refused(error));
        }

        private void tell(CommandOutcome outcome) {
            unapplied.giveBack(bytes);
            synchronized (Proposer.this) {
                commandsInFlight -= countedIn == opening ? 1 : 0;
            }
            whenDone.accept(outcome);
        }
    }
}
