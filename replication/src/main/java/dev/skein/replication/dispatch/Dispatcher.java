package dev.skein.replication.dispatch;

import dev.skein.core.Checks;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardPosition;
import dev.skein.replication.consumer.DeadLetters;
import dev.skein.replication.consumer.GroupSpec;
import dev.skein.replication.consumer.GroupStatus;
import dev.skein.replication.consumer.LeasedMessage;
import dev.skein.replication.shard.consumer.ConsumerReader;
import dev.skein.wire.Errors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Dispatches one generation of one group in one shard, from its stored progress until the first thing goes wrong.
 *
 * <p>It never repairs its state. If a commit is refused, a read fails or the leadership ends, its owner closes it and
 * starts another one from what is stored. Closing ends all leases, and confirms nothing more.
 *
 * <p>One thread at a time calls it. It has no thread, lock or clock of its own.
 */
final class Dispatcher {

    /** The dispatcher's owner. Callbacks run on the dispatcher's thread, are followed by a turn, and end with it. */
    interface Host extends Commits.Proposals {

        /** The group's present definition. Its name, generation, channels and order never change. */
        GroupSpec spec();

        /** A monotonic clock that starts above 0. */
        long nanos();

        long wallMillis();

        /** Whether the leadership is certain enough to deliver. If not, a turn follows once it is. */
        boolean mayDeliver();

        /** Throws if the leadership has ended, which closes the dispatcher. */
        void requireLeadership();

        void publish(DeadLetters.Letter letter, Consumer<Optional<Throwable>> whenDone);
    }

    /** These bound a turn, so that acknowledgements and other groups do not wait. */
    private static final int PAGES_PER_TURN_MAX = 2;

    private static final int READS_PER_TURN_MAX = 64;

    /** How long workers may be idle because the buffer is full of messages of busy channels. */
    private static final long STALL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    /** A group without workers gives up its buffer after this long. */
    private static final long DORMANT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long NEVER = Long.MAX_VALUE;

    private final Host host;
    private final GroupLog log;
    private final Backlog backlog;
    private final Window window;
    private final Workers workers = new Workers();
    private final Timers timers;
    private final Commits commits;
    private final Failures failures;
    private final LossReports losses;
    private final Leases leases;
    private final LagSurvey survey;
    private final FailingMessages failing;
    private final Queue<CompletableFuture<Integer>> actions = new ArrayDeque<>();
    private final List<CompletableFuture<GroupStatus>> surveys = new ArrayList<>();
    private final List<Runnable> recalls = new ArrayList<>();
    private int probeMessages = 1;

    private boolean hadWorkers;
    private long surveyAskedNanos;
    private long stalledSinceNanos = NEVER;
    private long fullSinceNanos = NEVER;
    private long lastWorkerNanos;

    Dispatcher(Host host, GroupLog log, ConsumerReader.StoredGroup stored, long firstVersion) {
        GroupSpec spec = host.spec();
        this.host = host;
        this.log = log;
        ShardPosition floor = log.position(stored.header().getFloor());
        backlog = new Backlog(log, floor);
        window = new Window(log, spec.ordered(), floor, backlog, this::scheduleStoredFailure);
        timers = new Timers(host::nanos);
        commits = new Commits(window, host, stored.header(), firstVersion, host.nanos());
        failures = new Failures(host, log, window, commits, timers);
        losses = new LossReports(spec, log, window, commits);
        leases = new Leases(host, new Leases.Parts(window, workers, commits, failures, losses, timers));
        survey = new LagSurvey(log, window, backlog);
        failing = new FailingMessages(window, failures, commits, leases);
        lastWorkerNanos = host.nanos();
        stored.channels().stream()
                .sorted(Comparator.comparingLong(ChannelProgress::getTimeMs))
                .forEach(this::restore);
    }

    private void scheduleStoredFailure(Slot slot) {
        failures.schedule(slot);
    }

    private void restore(ChannelProgress row) {
        ChannelQueue channel = window.restore(row);
        if (channel.hasStoredRetries()) {
            // A dead letter that is due must not wait for a worker.
            timers.after(0, () -> window.catchUp(channel, 1));
        }
    }

    /** A paused group grants no leases. Those that exist run their course. */
    private boolean isPaused() {
        return host.spec().paused();
    }

    FailingMessages failing() {
        return failing;
    }

    /** Runs an operator's action, and reports its result once its effects are stored. */
    void act(ToIntFunction<FailingMessages> action, CompletableFuture<Integer> result) {
        actions.add(result);
        int messages = action.applyAsInt(failing);
        commits.whenStored(() -> {
            actions.remove().complete(messages);
        });
    }

    /** Returns the refusal, if any. */
    Optional<Error> attach(Attachment worker) {
        if (workers.all().size() >= DispatchLimits.WORKERS_MAX) {
            String name = "workers of group " + host.spec().name();
            String text = Checks.text(name, workers.all().size() + 1, "at most " + DispatchLimits.WORKERS_MAX);
            return Optional.of(Errors.overloaded(text, 1_000));
        }
        hadWorkers = true;
        workers.add(worker);
        worker.listener.attached();
        return Optional.empty();
    }

    void credit(Attachment worker, int messages) {
        workers.addCredit(worker, Math.max(0, messages));
    }

    /** Takes effect after the next delivery, so that credit is first used for the messages that are waiting. */
    void recallCredit(Attachment worker, int messages) {
        recalls.add(() -> workers.recallCredit(worker, messages));
    }

    Leases leases() {
        return leases;
    }

    void detach(Attachment worker, boolean failed) {
        workers.retire(worker);
        leases.endAll(worker, failed);
        commits.whenStored(() -> {
            workers.remove(worker);
            worker.listener.ended(Optional.empty());
        });
    }

    /** Messages were deleted or superseded. */
    void removed(String channel, long firstSerial, long lastSerial) {
        window.removed(channel, firstSerial, lastSerial);
        backlog.messagesRemoved();
    }

    void status(CompletableFuture<GroupStatus> result) {
        if (surveys.isEmpty()) {
            surveyAskedNanos = host.nanos();
            survey.begin(host.wallMillis());
        }
        surveys.add(result);
    }

    /** Whether it only holds a buffer that nobody has wanted for a while. A new dispatcher would hold none. */
    boolean isDormant() {
        return hadWorkers
                && host.nanos() - lastWorkerNanos > DORMANT_NANOS
                && window.bufferedMessages() > 0
                && workers.all().isEmpty()
                && surveys.isEmpty()
                && commits.isIdle();
    }

    /** Does a bounded amount of what is due. Returns the time of the next turn, unless an event comes first. */
    long turn() {
        long now = host.nanos();
        lastWorkerNanos = workers.all().isEmpty() ? lastWorkerNanos : now;
        long next = leases.expire();
        timers.runDue();
        passBacklogs(now);
        scan();
        if ((!isPaused() && workers.next() != null) || leases.inFlight() > 0 || !surveys.isEmpty()) {
            // After the scan, so that a gap precedes the messages that follow it.
            losses.poll();
        }
        boolean more = deliver();
        recalls.forEach(Runnable::run);
        recalls.clear();
        failures.publishDeadLetters();
        more |= wantsToScan() || makeRoom(now);
        more |= answerSurveys();
        next = Math.min(next, Math.min(commits.flush(now), timers.nextNanos()));
        return more ? now : Math.min(next, stalledSinceNanos == NEVER ? NEVER : stalledSinceNanos + STALL_NANOS_MAX);
    }

    private boolean isActive() {
        return !isPaused() && (workers.credit() > 0 || leases.inFlight() > 0);
    }

    /** Without demand it reads only up to the next matching message, which tells that there is work and its age. */
    private boolean wantsToScan() {
        return (isActive() ? window.hasRoom() : window.bufferedMessages() == 0) && window.canScan();
    }

    private void scan() {
        for (int pages = 0; pages < PAGES_PER_TURN_MAX && wantsToScan(); pages++) {
            window.scan(isActive() ? Window.PAGE_MESSAGES : probeMessages);
            // Probes grow while they find only channels that are behind.
            probeMessages = window.bufferedMessages() == 0 ? Math.min(2 * probeMessages, Window.PAGE_MESSAGES) : 1;
            stalledSinceNanos = NEVER;
        }
    }

    /** Lets the scan find quiet channels behind the backlogs that keep all workers busy. */
    private void passBacklogs(long now) {
        if (!isActive() || window.hasRoom() || !window.canScan()) {
            fullSinceNanos = NEVER;
        } else if (fullSinceNanos == NEVER) {
            fullSinceNanos = now;
        } else if (now - fullSinceNanos >= STALL_NANOS_MAX) {
            window.shedBacklogs();
            fullSinceNanos = now;
        }
    }

    /** Lets the scan go on if a worker is idle while the buffer holds only messages of blocked channels. */
    private boolean makeRoom(long now) {
        if (isPaused() || window.readyChannels() > 0 || workers.next() == null || !window.canScan()) {
            stalledSinceNanos = NEVER;
        } else if (stalledSinceNanos == NEVER || now - stalledSinceNanos >= STALL_NANOS_MAX) {
            window.shed(stalledSinceNanos == NEVER);
            stalledSinceNanos = now;
        }
        return wantsToScan();
    }

    /** Returns whether it stopped only to keep the turn short. */
    private boolean deliver() {
        if (isPaused() || !hasWork()) {
            return false;
        }
        boolean more = false;
        if (workers.next() != null && host.mayDeliver()) {
            deliverGaps();
            more = deliverMessages();
            // Reading the messages can take longer than a leadership transfer.
            host.requireLeadership();
            workers.sendLeases();
        }
        if (hasWork()) {
            workers.tellStarved();
        }
        return more;
    }

    private boolean hasWork() {
        return window.readyChannels() > 0 || losses.hasWaiting();
    }

    private void deliverGaps() {
        for (Attachment worker = workers.next(); worker != null; worker = workers.next()) {
            LossReports.Report report = losses.next();
            if (report == null) {
                return;
            }
            leases.grant(worker, report);
        }
    }

    private boolean deliverMessages() {
        int readsBefore = log.reads();
        long nowMillis = host.wallMillis();
        while (log.reads() - readsBefore < READS_PER_TURN_MAX) {
            Attachment worker = workers.next();
            int room = DispatchLimits.IN_FLIGHT_MAX - leases.inFlight();
            ChannelQueue channel = worker == null || room == 0 ? null : window.nextReady();
            if (worker == null || channel == null) {
                return false;
            }
            if (!losses.blocks(channel)) {
                boolean alone = window.readyChannels() == 0;
                lease(channel.lagging && alone ? workers.promoteFastest() : worker, channel, room, nowMillis);
                window.offer(channel);
            }
        }
        return true;
    }

    /** An ordered channel moves by one lease per round trip, so one that lags needs a fast worker and large leases. */
    private void lease(Attachment worker, ChannelQueue channel, int room, long nowMillis) {
        boolean ordered = host.spec().ordered();
        int size = ordered ? workers.leaseSize(worker, window.readyChannels() + 1) : 1;
        List<LeasedMessage> messages = new ArrayList<>();
        List<Slot> slots = window.take(channel, Math.min(size, room), worker.leaseBytesMax(), nowMillis, messages);
        channel.lagging = ordered && slots.size() == size && channel.hasWaiting();
        if (!slots.isEmpty()) {
            leases.grant(worker, slots, messages);
            worker.shortOfCredit |= channel.lagging && size < DispatchLimits.LEASE_MESSAGES_MAX;
        }
    }

    private boolean answerSurveys() {
        if (surveys.isEmpty()) {
            return false;
        }
        survey.step(surveyAskedNanos, host.nanos(), host.wallMillis()).ifPresent(lag -> {
            GroupStatus status = status(lag);
            surveys.forEach(result -> result.complete(status));
            surveys.clear();
        });
        return !surveys.isEmpty();
    }

    private GroupStatus status(LagSurvey.Lag lag) {
        ConsumerProgress header = log.header();
        return new GroupStatus(
                host.spec().generation(),
                lag.messages(),
                lag.millis(),
                lag.estimated(),
                leases.inFlight(),
                lag.retrying(),
                header.getChannels() + header.getLostChannels(),
                new GroupStatus.Totals(
                        header.getAcknowledged(), failures.count(), header.getDeadLettered(), header.getLost()),
                workers.all().stream()
                        .filter(worker -> !worker.closing)
                        .map(worker -> new GroupStatus.Worker(worker.name, worker.inFlight))
                        .toList(),
                failing.list());
    }

    void close(Error why) {
        workers.all().forEach(worker -> worker.listener.ended(Optional.of(why)));
        surveys.forEach(result -> result.completeExceptionally(new ReplicationException(why)));
        actions.forEach(result -> result.completeExceptionally(new ReplicationException(why)));
    }
}
