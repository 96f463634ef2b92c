package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;

import dev.skein.proto.client.v1.ConsumeRequest;
import dev.skein.proto.client.v1.ConsumeResponse;
import dev.skein.proto.client.v1.ConsumersGrpc;
import dev.skein.proto.client.v1.Credit;
import dev.skein.proto.client.v1.Delivery;
import dev.skein.proto.client.v1.JoinGroup;
import dev.skein.proto.client.v1.Settle;
import dev.skein.proto.client.v1.Settled;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.wire.Errors;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** A Consume stream on the generated stub, which a test drives frame by frame. It sends no heartbeats. */
final class ScriptedWorker implements StreamObserver<ConsumeResponse> {
    private final StreamObserver<ConsumeRequest> out;
    private final List<ConsumeResponse> frames = new CopyOnWriteArrayList<>();
    private final Queue<Delivery> deliveries = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Error> end = new CompletableFuture<>();
    private long lastRequest;

    ScriptedWorker(Channel channel) {
        out = ConsumersGrpc.newStub(channel).consume(this);
    }

    ScriptedWorker join(String group, String name, int credit) {
        return send(ConsumeRequest.newBuilder()
                .setJoin(JoinGroup.newBuilder().setGroup(group).setWorker(name).setCredit(credit)));
    }

    ScriptedWorker credit(int count) {
        return send(ConsumeRequest.newBuilder().setCredit(Credit.newBuilder().setDeliveries(count)));
    }

    ScriptedWorker send(ConsumeRequest.Builder frame) {
        out.onNext(frame.build());
        return this;
    }

    Delivery next() {
        eventually(() -> "a delivery, or the end " + end.getNow(null), () -> !deliveries.isEmpty());
        return deliveries.remove();
    }

    Settled acknowledge(Delivery delivery) {
        return settle(Settle.newBuilder().addAcknowledge(delivery.getId()));
    }

    Settled settle(Settle.Builder settle) {
        long id = ++lastRequest;
        send(ConsumeRequest.newBuilder().setSettle(settle.setRequestId(id)));
        return await(frame -> frame.getSettled().getRequestId() == id).getSettled();
    }

    ConsumeResponse await(Predicate<ConsumeResponse> wanted) {
        eventually(
                () -> "a frame, or the end " + end.getNow(null),
                () -> frames.stream().anyMatch(wanted));
        return frames.stream().filter(wanted).findFirst().orElseThrow();
    }

    void halfClose() {
        out.onCompleted();
    }

    void cancel() {
        out.onError(Status.CANCELLED.asRuntimeException());
    }

    boolean hasEnded() {
        return end.isDone();
    }

    /** Waits for the end. UNSPECIFIED: the stream has completed. */
    Reason endReason() {
        eventually("the stream ends", end::isDone);
        return end.join().getReason();
    }

    @Override
    public void onNext(ConsumeResponse frame) {
        deliveries.addAll(frame.getDeliveries().getDeliveriesList());
        frames.add(frame);
    }

    @Override
    public void onError(Throwable failure) {
        end.complete(Objects.requireNonNullElse(
                Errors.fromThrowable(failure), Errors.of(Reason.REASON_INTERNAL, failure.toString())));
    }

    @Override
    public void onCompleted() {
        end.complete(Error.getDefaultInstance());
    }
}
