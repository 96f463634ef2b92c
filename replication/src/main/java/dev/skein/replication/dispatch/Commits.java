package dev.skein.replication.dispatch;

import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ConsumerAdvance;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.replication.Mutation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Stores a group's progress in the Raft log, with group commit. Each command names the version that its predecessor
 * set, so after a command is lost no later one takes effect, and neither does one of an earlier dispatcher.
 */
final class Commits {

    /** Proposes a command. If it is not applied, the dispatcher is closed and the callback never runs. */
    interface Proposals {
        void propose(ConsumerAdvance advance, Runnable whenApplied);
    }

    private static final int IN_FLIGHT_MAX = 8;

    /** While a commit is in flight, acknowledgements gather for this long. */
    private static final long SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * After a commit of so many acknowledgements the next ones gather for longer, even with none in flight. Only their
     * confirmations wait, not further deliveries, and each commit costs every replica a write of the same rows.
     */
    private static final int BULK_ACKNOWLEDGEMENTS = 256;

    private static final long BULK_SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    /** Changes that nobody waits for are stored this often at most. */
    private static final long LAZY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Messages that the floor passes without an acknowledgement before it is stored, to shorten the next scan. */
    private static final long CHECKPOINT_MESSAGES = 100_000;

    /** A command ends with the row that reaches this size. */
    private static final int COMMAND_BYTES = 256 << 10;

    private final Window window;
    private final Proposals proposals;
    private final long generation;

    /** For each commit in flight, what waits for it. */
    private final ArrayDeque<List<Runnable>> inFlight = new ArrayDeque<>();

    private List<Runnable> waiting = new ArrayList<>();
    private ConsumerAdvance.Builder next = ConsumerAdvance.newBuilder();
    private boolean urgent;
    private boolean lastWasBulk;
    private long version;
    private long nextVersion;
    private long floorShardSerial;
    private long lastNanos;

    /** @param firstVersion random, so that it differs from those of earlier dispatchers */
    Commits(Window window, Proposals proposals, ConsumerProgress stored, long firstVersion, long nowNanos) {
        this.window = window;
        this.proposals = proposals;
        this.generation = stored.getGeneration();
        this.version = stored.getVersion();
        this.nextVersion = firstVersion;
        this.floorShardSerial = stored.getFloor().getShardSerial();
        this.lastNanos = nowNanos;
    }

    /** Asks for a commit. The caller adds its counters and reports to the result. */
    ConsumerAdvance.Builder request() {
        urgent = true;
        return next;
    }

    /** Runs a task once all that was requested so far is applied. Tasks run in the order of the calls. */
    void whenStored(Runnable task) {
        if (urgent) {
            waiting.add(task);
        } else if (inFlight.isEmpty()) {
            task.run();
        } else {
            inFlight.getLast().add(task);
        }
    }

    boolean isIdle() {
        return !urgent && inFlight.isEmpty();
    }

    /** Commits if it is time. Returns when to call again, unless a completed commit leads to a call anyway. */
    long flush(long nowNanos) {
        if (inFlight.size() >= IN_FLIGHT_MAX || !(urgent || isWorthStoring())) {
            return Long.MAX_VALUE;
        }
        long due = lastNanos + spacingNanos();
        if (nowNanos < due) {
            return due;
        }
        lastNanos = nowNanos;
        lastWasBulk = next.getAcknowledged() >= BULK_ACKNOWLEDGEMENTS;
        commit(window.rows.takeChanges(window.position()));
        return Long.MAX_VALUE;
    }

    private long spacingNanos() {
        if (!urgent) {
            return LAZY_NANOS;
        }
        if (lastWasBulk) {
            return BULK_SPACING_NANOS;
        }
        return inFlight.isEmpty() ? 0 : SPACING_NANOS;
    }

    private boolean isWorthStoring() {
        return window.rows.isOutdated()
                || window.rows.raiseFloor(window.position()).shardSerial() - floorShardSerial >= CHECKPOINT_MESSAGES;
    }

    private void commit(ChannelRows.Changes changes) {
        ConsumerAdvance.Builder command = ConsumerAdvance.newBuilder();
        int bytes = 0;
        for (ChannelProgress row : changes.puts()) {
            if (bytes >= COMMAND_BYTES) {
                propose(command, () -> {});
                bytes = 0;
            }
            command.addPuts(row);
            bytes += row.getSerializedSize();
        }
        command.mergeFrom(next.build()).setFloor(GroupLog.floor(changes.floor()));
        for (String channel : changes.removes()) {
            if (bytes >= COMMAND_BYTES) {
                propose(command, () -> {});
                bytes = 0;
            }
            command.addRemoves(channel);
            bytes += channel.length();
        }
        floorShardSerial = changes.floor().shardSerial();
        inFlight.add(waiting);
        waiting = new ArrayList<>();
        next = ConsumerAdvance.newBuilder();
        urgent = false;
        propose(command, this::applied);
    }

    private void propose(ConsumerAdvance.Builder command, Runnable whenApplied) {
        command.setGeneration(generation).setExpectedVersion(version);
        version = nextVersion++;
        if (Mutation.PROGRESS_NOT_STORED.isOn()) {
            command.clearPuts().clearRemoves().clearFloor();
        }
        proposals.propose(command.setVersion(version).build(), whenApplied);
        command.clear();
    }

    private void applied() {
        inFlight.remove().forEach(Runnable::run);
    }
}
