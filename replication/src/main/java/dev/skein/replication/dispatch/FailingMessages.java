package dev.skein.replication.dispatch;

import dev.skein.proto.admin.v1.FailingMessage;
import dev.skein.proto.replication.v1.MessageRetry;
import dev.skein.replication.consumer.GroupStatus;
import dev.skein.replication.dispatch.ChannelQueue.Failure;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Lists a group's failing messages, and retries or skips them ahead of their schedule. */
final class FailingMessages {

    private final Window window;
    private final Failures failures;
    private final Commits commits;
    private final Leases leases;

    FailingMessages(Window window, Failures failures, Commits commits, Leases leases) {
        this.window = window;
        this.failures = failures;
        this.commits = commits;
        this.leases = leases;
    }

    List<FailingMessage> list() {
        TreeSet<FailingMessage> listed = new TreeSet<>(GroupStatus.FAILING_ORDER);
        select("", 0).forEach(failure -> {
            listed.add(describe(failure));
            if (listed.size() > GroupStatus.FAILING_LISTED_MAX) {
                listed.pollLast();
            }
        });
        return List.copyOf(listed);
    }

    /** Ends every backoff, but no delay that a worker has asked for. */
    void endBackoff() {
        retry(select("", 0)
                .filter(failure -> !failure.retry().getDelayRequested())
                .filter(failure -> failure.slot() == null || !failure.slot().released));
    }

    /** Ends delays of any kind. Returns how many messages were waiting. */
    int retry(String channel, long serial) {
        List<Slot> released = channels(channel)
                .flatMap(each -> Stream.iterate(each.first, Objects::nonNull, slot -> slot.next))
                .filter(slot -> slot.released && (serial == 0 || slot.serial == serial))
                .toList();
        released.forEach(slot -> window.giveBack(slot.channel, List.of(slot)));
        return released.size() + retry(select(channel, serial));
    }

    private int retry(Stream<Failure> selected) {
        List<Failure> waiting = selected.filter(failure -> !Failures.isDead(failure.retry()))
                .filter(failure -> failure.slot() == null || failure.slot().state == Slot.State.FAILED)
                .toList();
        for (Failure failure : waiting) {
            Slot slot = failure.slot();
            if (slot == null) {
                failure.channel().retryWhenLoaded(failure.retry().getSerial());
                continue;
            }
            slot.early = true;
            // Without a timer its failure is still being stored, and it is scheduled after that.
            if (slot.timer != null) {
                failures.schedule(slot);
            }
        }
        return waiting.size();
    }

    /** Returns how many messages were failing. */
    int skip(String channel, long serial) {
        List<Failure> selected = select(channel, serial).toList();
        selected.stream().filter(failure -> !Failures.isDead(failure.retry())).forEach(this::skip);
        return selected.size();
    }

    private void skip(Failure failure) {
        MessageRetry last = failure.retry().toBuilder().clearNotBeforeMs().build();
        Slot slot = failure.slot();
        if (slot == null) {
            failure.channel().replaceStored(last);
            window.rows.changed(failure.channel());
            commits.request();
            return;
        }
        if (slot.lease != null) {
            leases.revoke(slot.lease);
        }
        failures.store(slot, last);
    }

    /** An empty channel and the serial 0 select all. */
    private Stream<Failure> select(String channel, long serial) {
        return channels(channel)
                .flatMap(each -> each.failures().stream())
                .filter(failure -> serial == 0 || failure.retry().getSerial() == serial);
    }

    private Stream<ChannelQueue> channels(String name) {
        return name.isEmpty() ? window.rows.all().stream() : Stream.ofNullable(window.rows.get(name));
    }

    private FailingMessage describe(Failure failure) {
        MessageRetry retry = failure.retry();
        return FailingMessage.newBuilder()
                .setChannel(failure.channel().name)
                .setSerial(retry.getSerial())
                .setAttempts(retry.getAttempts())
                .setReason(retry.getReason())
                .setRetryMs(retry.getNotBeforeMs())
                .setFailedMs(failure.slot() == null ? 0 : failure.slot().failedMillis)
                .setProblem(Failures.isDead(retry) ? failures.letterProblem() : "")
                .build();
    }
}
