package dev.skein.client.internal.grpc;

import dev.skein.client.erasure.Erasure;
import dev.skein.client.erasure.ErasureReport;
import dev.skein.client.erasure.UserErasureReport;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.EraseRequest;
import dev.skein.proto.admin.v1.EraseResponse;
import dev.skein.proto.admin.v1.ErasureGrpc;
import dev.skein.proto.admin.v1.GetUsageRequest;
import dev.skein.proto.admin.v1.GetUsageResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Waits for an erasure by polling the cluster with one ticket. */
public final class ErasureRequests implements Erasure {

    private static final long PAUSE_MILLIS = 200;

    private final AdminCalls calls;

    public ErasureRequests(AdminCalls calls) {
        this.calls = calls;
    }

    @Override
    public CompletableFuture<ErasureReport> awaitChannel(
            String channel, Duration timeout, Consumer<ErasureReport> progress) {
        return await(
                EraseRequest.newBuilder().setChannel(ChannelName.parse(channel).full()), timeout, progress);
    }

    @Override
    public CompletableFuture<ErasureReport> awaitNamespace(
            String namespace, Duration timeout, Consumer<ErasureReport> progress) {
        ChannelName.checkNamespace(namespace);
        return await(EraseRequest.newBuilder().setNamespace(namespace), timeout, progress);
    }

    @Override
    public CompletableFuture<UserErasureReport> eraseUser(
            String user, String cursor, Duration timeout, Consumer<UserErasureReport> progress) {
        Checks.check(!timeout.isNegative(), "timeout", timeout, "0 or more");
        UserErasureSteps steps = new UserErasureSteps(calls, "", user, timeout, progress, new CompletableFuture<>());
        steps.next(cursor, System.nanoTime());
        return steps.result();
    }

    private CompletableFuture<ErasureReport> await(
            EraseRequest.Builder target, Duration timeout, Consumer<ErasureReport> progress) {
        Checks.check(!timeout.isNegative(), "timeout", timeout, "0 or more");
        Wait wait = new Wait(
                target.setTicket(ThreadLocalRandom.current().nextLong() | 1).build(), timeout, progress);
        wait.poll();
        return wait.result;
    }

    private static ErasureReport report(EraseResponse response) {
        return new ErasureReport(response.getPendingList().stream()
                .map(each -> new ErasureReport.Pending(each.getNode(), each.getShard(), each.getReason()))
                .toList());
    }

    /** One wait. It has one request under way at a time; cancelling the result ends the polling. */
    private final class Wait {
        private final EraseRequest request;
        private final Duration timeout;
        private final Consumer<ErasureReport> progress;
        private final CompletableFuture<ErasureReport> result = new CompletableFuture<>();
        private final long startNanos = System.nanoTime();
        private volatile @Nullable ErasureReport last;

        Wait(EraseRequest request, Duration timeout, Consumer<ErasureReport> progress) {
            this.request = request;
            this.timeout = timeout;
            this.progress = progress;
        }

        void poll() {
            if (result.isDone()) {
                return;
            }
            calls.<EraseResponse>send(
                            true,
                            (channel, millis, answer) -> ErasureGrpc.newStub(channel)
                                    .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                                    .erase(request, answer))
                    .thenAccept(response -> received(report(response)))
                    .exceptionally(failure -> {
                        result.completeExceptionally(failure);
                        return null;
                    });
        }

        private void received(ErasureReport report) {
            if (report.erased()
                    || Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) >= 0) {
                result.complete(report);
                return;
            }
            if (!report.equals(last)) {
                last = report;
                progress.accept(report);
            }
            CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(this::poll);
        }
    }

    @Override
    public CompletableFuture<UserErasureReport> eraseUserIn(
            String namespace, String user, String cursor, Duration timeout, Consumer<UserErasureReport> progress) {
        ChannelName.checkNamespace(namespace);
        Checks.check(!timeout.isNegative(), "timeout", timeout, "0 or more");
        UserErasureSteps steps =
                new UserErasureSteps(calls, namespace, user, timeout, progress, new CompletableFuture<>());
        // A node of an earlier release would ignore the namespace, and erase the user in all. It fails this call.
        var usage = GetUsageRequest.newBuilder().setNamespace(namespace).build();
        var _ = calls.<GetUsageResponse>send(
                        true,
                        (via, millis, answer) -> AdminGrpc.newStub(via)
                                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                                .getUsage(usage, answer))
                .whenComplete((_, failure) -> {
                    if (failure == null) {
                        steps.next(cursor, System.nanoTime());
                    } else {
                        steps.result().completeExceptionally(failure);
                    }
                });
        return steps.result();
    }
}
