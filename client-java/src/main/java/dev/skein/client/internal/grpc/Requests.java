package dev.skein.client.internal.grpc;

import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.core.Failures;
import dev.skein.client.internal.core.Timers;
import dev.skein.core.Backoff;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Requests that aren't part of the session. Each goes to the attached node while there is one, else to the candidates in turn, and is repeated
 * as its failure allows until its time is over. A failure that leaves the outcome open is repeated only when a repetition is harmless.
 */
public final class Requests {

    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(4);
    /** At a node that no session has tried. Only for what may be repeated: a slow node may do it twice. */
    private static final Duration TRIAL_MAX = Duration.ofMillis(1_500);

    private static final Duration WAIT_FOR_SESSION = Duration.ofSeconds(2);
    /** An attempt that had less time than this says nothing about the node when it times out. */
    private static final long TELLING_MILLIS_MIN = 1_000;

    private static final int TRIALS_OF_ONE_LENGTH = 3;
    private static final Duration PAUSE = Duration.ofMillis(25);
    private static final Duration PAUSE_MAX = Duration.ofMillis(500);

    private final Timers timers;
    private final Loop loop;
    private final Executor callbacks;
    private final Backoff backoff;
    private final Transport transport;
    private final Supplier<Optional<SessionChannel>> attached;
    private final Supplier<List<String>> candidates;

    /** Requests without an answer; belongs to the loop. */
    private final Set<Request<?>> open = new HashSet<>();

    public Requests(
            Timers timers,
            Loop loop,
            Executor callbacks,
            RandomGenerator random,
            Transport transport,
            Supplier<Optional<SessionChannel>> attached,
            Supplier<List<String>> candidates) {
        this.timers = timers;
        this.loop = loop;
        this.callbacks = callbacks;
        this.backoff = Backoff.withEqualJitter(PAUSE, PAUSE_MAX, random);
        this.transport = transport;
        this.attached = attached;
        this.candidates = candidates;
    }

    /** Fails every open request. Called on the loop. */
    public void failAll(SkeinException cause) {
        List.copyOf(open).forEach(request -> request.abandon(cause));
    }

    /** The client's loop. */
    @FunctionalInterface
    public interface Loop {
        /** Queues a task. Returns false, and never runs it, once the client is closed. */
        boolean offer(Runnable task);
    }

    /** Starts one attempt. */
    @FunctionalInterface
    public interface Call<T> {

        void start(Channel channel, long timeoutMillis, StreamObserver<T> answer);
    }

    /** Sends to whatever node is best. The future completes on the callback executor. */
    public <T> CompletableFuture<T> send(Duration timeout, boolean harmlessToRepeat, Call<T> call) {
        return new Request<>(call, timeout, harmlessToRepeat, Optional.empty(), callbacks).begin();
    }

    /** The same for a read whose response may be large. An attempt lasts for as long as its session, or its bytes arrive. */
    public <T> CompletableFuture<T> read(Duration timeout, Call<T> call) {
        Request<T> request = new Request<>(call, timeout, true, Optional.empty(), callbacks);
        request.large = true;
        return request.begin();
    }

    /** A read for the client itself. The future completes on the loop, however busy the callback executor is. */
    public <T> CompletableFuture<T> sendInternal(Duration timeout, Call<T> call) {
        return new Request<>(call, timeout, true, Optional.empty(), Runnable::run).begin();
    }

    /** Sends to this node only. */
    public <T> CompletableFuture<T> sendTo(String endpoint, Duration timeout, boolean harmlessToRepeat, Call<T> call) {
        return new Request<>(call, timeout, harmlessToRepeat, Optional.of(endpoint), callbacks).begin();
    }

    /** One request over all its attempts; its state belongs to the loop. */
    private final class Request<T> {

        private final Call<T> call;
        private final boolean harmlessToRepeat;
        private final Optional<String> endpoint;
        private final CompletableFuture<T> result = new CompletableFuture<>();
        private final Duration timeout;
        private final Executor completer;
        private @Nullable SkeinException lastFailure;
        private long sinceNanos;
        private int attempts;
        private boolean large;

        Request(
                Call<T> call,
                Duration timeout,
                boolean harmlessToRepeat,
                Optional<String> endpoint,
                Executor completer) {
            this.completer = completer;
            this.call = call;
            this.timeout = timeout;
            this.harmlessToRepeat = harmlessToRepeat;
            this.endpoint = endpoint;
        }

        CompletableFuture<T> begin() {
            boolean accepted = loop.offer(() -> {
                sinceNanos = timers.nanoTime();
                open.add(this);
                attempt();
            });
            if (!accepted) {
                result.completeExceptionally(Failures.clientClosed());
            }
            return result;
        }

        private void attempt() {
            if (result.isDone() || !open.contains(this)) {
                open.remove(this);
                return;
            }

            if (endpoint.isPresent()) {
                attemptAtEndpoint(endpoint.get());
                return;
            }
            Optional<SessionChannel> session = attached.get();
            if (session.isPresent()) {
                attemptAt(harmlessToRepeat ? session.get() : session.get().outlastingSession(), Optional.empty());
            } else if (elapsed().compareTo(WAIT_FOR_SESSION) < 0 && elapsed().compareTo(timeout.dividedBy(2)) < 0) {
                timers.in(PAUSE, this::attempt);
            } else {
                List<String> all = candidates.get();
                String next = all.get(attempts % all.size());
                attemptAtEndpoint(next);
            }
        }

        private void attemptAtEndpoint(String address) {
            Channel channel;
            try {
                channel = transport.keep(address);
            } catch (IllegalArgumentException unusable) {
                attempts++;
                String text = "endpoint: " + address + " (expected: host:port)";
                // Another candidate may do; a node that was asked for by its address has no substitute.
                failed(
                        endpoint.isPresent()
                                ? new SkeinException(Reason.INVALID_ARGUMENT, text, RetryAdvice.NEVER, Map.of())
                                : new SkeinException(Reason.UNAVAILABLE, text, false),
                        Optional.empty());
                return;
            }
            attemptAt(channel, Optional.of(address));
        }

        private void attemptAt(Channel channel, Optional<String> keptAt) {
            attempts++;
            long left = timeout.minus(elapsed()).toMillis();
            long millis = Math.max(1, Math.min(left, attemptMax(keptAt).toMillis()));
            if (large && keptAt.isEmpty()) {
                // The response may wait behind anything else on the link. A dead session closes its channel.
                call.start(channel, Math.max(1, left), observer(left, keptAt, () -> {}));
            } else if (large && millis < left) {
                ResponseTimeout idle = new ResponseTimeout(timers, attemptMax(keptAt));
                idle.start(channel, watched -> call.start(watched, left, observer(millis, keptAt, idle::close)));
            } else {
                call.start(channel, millis, observer(millis, keptAt, () -> {}));
            }
        }

        private StreamObserver<T> observer(long millis, Optional<String> keptAt, Runnable ended) {
            return new StreamObserver<>() {
                @Override
                public void onNext(T answer) {
                    loop.offer(() -> {
                        if (open.remove(Request.this)) {
                            completer.execute(() -> result.complete(answer));
                        }
                    });
                }

                @Override
                public void onError(Throwable failure) {
                    loop.offer(() -> {
                        ended.run();
                        failed(explain(failure, millis), keptAt);
                    });
                }

                @Override
                public void onCompleted() {
                    loop.offer(ended);
                }
            };
        }

        private Duration attemptMax(Optional<String> keptAt) {
            if (endpoint.isPresent() || !harmlessToRepeat) {
                // There is no other node to try, or no second attempt.
                return timeout;
            }
            // Each further trial is more patient, for a cluster that is only slow.
            Duration trial = TRIAL_MAX.multipliedBy(1 + attempts / TRIALS_OF_ONE_LENGTH);
            boolean hasty = keptAt.isPresent() && trial.compareTo(ATTEMPT_MAX) < 0;
            return hasty ? trial : ATTEMPT_MAX;
        }

        /** An attempt that the client itself cut short must not hide why the earlier ones failed. */
        private SkeinException explain(Throwable failure, long attemptMillis) {
            SkeinException cause = Failures.of(failure);
            Status.Code code = Status.fromThrowable(failure).getCode();
            boolean cutShort = code == Status.Code.CANCELLED
                    || (code == Status.Code.DEADLINE_EXCEEDED && attemptMillis < TELLING_MILLIS_MIN);
            if (lastFailure == null || !cutShort || cause.reason() != Reason.UNAVAILABLE) {
                lastFailure = cause;
                return cause;
            }
            return new SkeinException(Reason.UNAVAILABLE, Failures.text(Failures.afterTimeout(lastFailure)), false);
        }

        private void failed(SkeinException cause, Optional<String> keptAt) {
            if (Failures.isDefect(cause)) {
                fail(cause);
                return;
            }
            boolean unreachable = cause.reason() == Reason.UNAVAILABLE;
            if (unreachable) {
                keptAt.ifPresent(transport::drop);
            }
            Duration pause = backoff.delay(attempts);
            boolean outcomeOpen = unreachable || cause.outcomeUnknown();
            // An epoch does not come back, so the caller has to change the request.
            boolean outdated = cause.reason() == Reason.WRONG_EPOCH || cause.reason() == Reason.POSITION_LOST;
            boolean again = cause.advice() != RetryAdvice.NEVER && !outdated && (!outcomeOpen || harmlessToRepeat);
            if (again && elapsed().plus(pause).compareTo(timeout) < 0) {
                timers.in(pause, this::attempt);
            } else {
                fail(Failures.afterTimeout(outcomeOpen && !harmlessToRepeat ? unknown(cause) : cause));
            }
        }

        private void abandon(SkeinException cause) {
            fail(attempts > 0 && !harmlessToRepeat && !cause.outcomeUnknown() ? unknown(cause) : cause);
        }

        private void fail(SkeinException cause) {
            if (open.remove(this)) {
                completer.execute(() -> result.completeExceptionally(cause));
            }
        }

        private Duration elapsed() {
            return Duration.ofNanos(timers.nanoTime() - sinceNanos);
        }

        private SkeinException unknown(SkeinException cause) {
            return new SkeinException(
                    cause.reason(), Failures.text(cause), RetryAdvice.WITH_MESSAGE_ID, cause.metadata());
        }
    }
}
