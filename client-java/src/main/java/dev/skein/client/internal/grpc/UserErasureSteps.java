package dev.skein.client.internal.grpc;

import dev.skein.client.erasure.ErasureReport;
import dev.skein.client.erasure.UserErasureReport;
import dev.skein.proto.admin.v1.EraseUserRequest;
import dev.skein.proto.admin.v1.EraseUserResponse;
import dev.skein.proto.admin.v1.ErasureGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Drives the erasure of a user, one request at a time. Cancelling the result ends it. */
record UserErasureSteps(
        AdminCalls calls,
        String namespace,
        String user,
        Duration timeout,
        Consumer<UserErasureReport> progress,
        CompletableFuture<UserErasureReport> result) {

    /** @param sinceNanos when the cursor last changed */
    void next(String cursor, long sinceNanos) {
        if (result.isDone()) {
            return;
        }
        EraseUserRequest request = EraseUserRequest.newBuilder()
                .setNamespace(namespace)
                .setUser(user)
                .setCursor(cursor)
                .build();
        calls.<EraseUserResponse>send(
                        true,
                        (via, millis, answer) -> ErasureGrpc.newStub(via)
                                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                                .eraseUser(request, answer))
                .thenAccept(response ->
                        received(response, response.getCursor().equals(cursor) ? sinceNanos : System.nanoTime()))
                .exceptionally(failure -> {
                    result.completeExceptionally(failure);
                    return null;
                });
    }

    private void received(EraseUserResponse response, long sinceNanos) {
        UserErasureReport report = new UserErasureReport(
                response.getCursor(),
                response.getDeleted(),
                response.getScanned(),
                response.getShardsDone(),
                response.getShards(),
                response.getPendingList().stream()
                        .map(each -> new ErasureReport.Pending(each.getNode(), each.getShard(), each.getReason()))
                        .toList(),
                response.getNotReachedList());
        boolean overdue = Duration.ofNanos(System.nanoTime() - sinceNanos).compareTo(timeout) >= 0;
        if (report.erased() || (overdue && !report.pending().isEmpty())) {
            result.complete(report);
        } else {
            progress.accept(report);
            CompletableFuture.delayedExecutor(response.getWaitMs(), TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> next(report.cursor(), sinceNanos));
        }
    }
}
