package dev.skein.server.peer;

import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A unary call's answer as a future. */
final class UnaryAnswer<T> implements StreamObserver<T> {

    private final CompletableFuture<T> future = new CompletableFuture<>();
    private @Nullable T value;

    private UnaryAnswer() {}

    /** Makes the call. The future fails with what the call failed with. */
    static <T> CompletableFuture<T> of(Consumer<StreamObserver<T>> call) {
        UnaryAnswer<T> answer = new UnaryAnswer<>();
        call.accept(answer);
        return answer.future;
    }

    @Override
    public void onNext(T answer) {
        value = answer;
    }

    @Override
    public void onError(Throwable failure) {
        future.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
        future.complete(value);
    }
}
