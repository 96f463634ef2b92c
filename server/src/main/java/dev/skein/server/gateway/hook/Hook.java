package dev.skein.server.gateway.hook;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import dev.skein.core.TimeSource;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Printable;
import dev.skein.core.text.Sizes;
import dev.skein.server.access.Caller;
import dev.skein.server.config.HookConfig;
import dev.skein.server.config.SigningKey;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.messaging.session.FairShares;
import dev.skein.server.messaging.source.FairQueue;
import dev.skein.server.runtime.JsonLogs;
import dev.skein.server.runtime.TraceParents;
import dev.skein.server.runtime.outbound.BackendClient;
import java.net.URI;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One configured endpoint, with its limit on requests in flight and the queue behind it. Thread-safe.
 *
 * <p>Users take turns, and one of them has at most half of the requests in flight. Calls without a user count as those
 * of a service.
 *
 * <p>The queue needs no timer. All calls have the same timeout, and a call waits only while others are in flight. A
 * call that has waited for half of its timeout is refused without a request: under overload, it would only time out and
 * make the backend work in vain.
 */
public final class Hook {

    private static final Logger log = LoggerFactory.getLogger(Hook.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final URI NO_ENDPOINT = URI.create("missing:hook");

    private enum Label {
        APPROVED,
        REFUSED,
        TIMEOUT,
        FAILED,
        OVERLOADED
    }

    private record Call(
            long share, BackendClient.Request request, long sinceNanos, CompletableFuture<HookOutcome> outcome) {}

    private final HookConfig config;
    private final Function<BackendClient.Request, CompletableFuture<BackendClient.Result>> post;
    private final TimeSource time;
    private final Map<Label, Meter> outcomes = new EnumMap<>(Label.class);
    private final Timer latency;
    private final Counter pending;
    private final AtomicLong nextLogNanos;

    // Guarded by this.
    private final FairQueue<Call> waiting;
    private final FairShares byteShares;
    private int waitingBytes;
    private int inFlight;

    Hook(
            HookConfig config,
            Function<BackendClient.Request, CompletableFuture<BackendClient.Result>> post,
            TimeSource time,
            MetricRegistry metrics) {
        this.config = config;
        this.post = post;
        this.time = time;
        waiting = new FairQueue<>(
                HookLimits.WAITING_MAX, Math.max(HookLimits.CLIENT_IN_FLIGHT_MAX, config.concurrency() / 2));
        byteShares = new FairShares(
                "waiting bytes", HookLimits.WAITING_BYTES_MAX, () -> HookLimits.WAITING_BYTES_MAX - waitingBytes);
        String event = config.event().word();
        for (Label label : Label.values()) {
            String outcome = label.name().toLowerCase(Locale.ROOT);
            outcomes.put(label, metrics.meter("edge.hook.calls{event=" + event + ",outcome=" + outcome + "}"));
        }
        latency = metrics.timer("edge.hook.latency{event=" + event + "}");
        pending = metrics.counter("edge.hook.pending{event=" + event + "}");
        nextLogNanos = new AtomicLong(time.nanoTime());
    }

    /** Stands in for a hook that the cluster requires and this node lacks. It has no endpoint, and is never called. */
    static Hook missing(HookConfig.Event event) {
        HookConfig config = new HookConfig(
                "a missing hook",
                event,
                NO_ENDPOINT,
                List.of(),
                List.of(),
                Duration.ZERO,
                1,
                Optional.empty(),
                new HookConfig.Format(List.of(), List.of(), Map.of(), false, false, Optional.empty()),
                Map.of());
        return new Hook(
                config,
                request -> CompletableFuture.failedFuture(new IllegalStateException(config + " was called")),
                TimeSource.system(),
                new MetricRegistry());
    }

    /** Whether it only stands in for a hook that this node lacks. */
    public boolean isMissing() {
        return config.endpoint().equals(NO_ENDPOINT);
    }

    public HookConfig config() {
        return config;
    }

    /** Completes on any thread, never exceptionally. A call that is cancelled while it waits is not sent. */
    CompletableFuture<HookOutcome> call(String user, Map<String, String> headers, byte[] body) {
        // An RPC is an action, and the other events are questions.
        boolean repeatable = config.event() != HookConfig.Event.RPC;
        BackendClient.Request request = new BackendClient.Request(
                config.endpoint(),
                signed(headers, body),
                body,
                config.timeout(),
                HookLimits.RESPONSE_BYTES_MAX,
                repeatable);
        long share = user.isEmpty() ? Caller.SERVICE_SHARE : Caller.shareOfUser(user);
        Call call = new Call(share, request, time.nanoTime(), new CompletableFuture<>());
        pending.inc();
        Call refused = enqueue(call);
        if (refused != null) {
            overloaded(refused);
        }
        dispatch();
        return call.outcome;
    }

    private Map<String, String> signed(Map<String, String> headers, byte[] body) {
        SigningKey key = config.format().signingKey().orElse(null);
        if (key == null) {
            return headers;
        }
        String id = "msg_" + UUID.randomUUID();
        long seconds = time.wallMillis() / 1_000;
        Map<String, String> all = new HashMap<>(headers);
        all.put("webhook-id", id);
        all.put("webhook-timestamp", Long.toString(seconds));
        all.put("webhook-signature", key.sign(id, seconds, body));
        return all;
    }

    /** Returns the call that has no room: this one, or the newest of the user with the most. */
    private synchronized @Nullable Call enqueue(Call call) {
        int bytes = call.request.body().length;
        if (waitingBytes + bytes > HookLimits.WAITING_BYTES_MAX || byteShares.take(call.share, bytes) != null) {
            return call;
        }
        waitingBytes += bytes;
        return dequeued(waiting.add(call.share, call));
    }

    private void dispatch() {
        for (Call call = next(); call != null; call = next()) {
            if (!start(call)) {
                finished(call);
            }
        }
    }

    /** Returns whether its request is in flight. */
    private boolean start(Call call) {
        Duration left = config.timeout().minusNanos(time.nanoTime() - call.sinceNanos);
        if (call.outcome.isDone()) {
            pending.dec();
            return false;
        }
        if (left.compareTo(config.timeout().dividedBy(2)) < 0) {
            overloaded(call);
            return false;
        }
        return send(call, left);
    }

    /** Returns false if the request has ended already. */
    private boolean send(Call call, Duration timeout) {
        CompletableFuture<BackendClient.Result> result = post.apply(call.request.withTimeout(timeout));
        if (result.isDone()) {
            ended(call, result.join());
            return false;
        }
        result.thenAccept(done -> {
            try {
                ended(call, done);
            } finally {
                finished(call);
                dispatch();
            }
        });
        return true;
    }

    /** Takes a permit for the call whose turn it is, if there are both. */
    private synchronized @Nullable Call next() {
        Call call = inFlight < config.concurrency() ? dequeued(waiting.next()) : null;
        inFlight += call == null ? 0 : 1;
        return call;
    }

    private synchronized void finished(Call call) {
        inFlight--;
        waiting.finished(call.share, null);
    }

    private @Nullable Call dequeued(@Nullable Call call) {
        if (call != null) {
            waitingBytes -= call.request.body().length;
            byteShares.release(call.share, call.request.body().length);
        }
        return call;
    }

    private void ended(Call call, BackendClient.Result result) {
        latency.update(time.nanoTime() - call.sinceNanos, TimeUnit.NANOSECONDS);
        if (result instanceof BackendClient.Response response) {
            responded(call, response);
        } else if (result instanceof BackendClient.Failure failure && !failure.timedOut()) {
            failed(call, Label.FAILED, failure.reason());
        } else {
            failed(call, Label.TIMEOUT, "no response within " + Durations.format(config.timeout()));
        }
    }

    private void responded(Call call, BackendClient.Response response) {
        HookConfig.StatusRefusal refusal = config.statuses().get(response.status());
        if (refusal != null) {
            finish(call, Label.REFUSED, HookResponses.of(refusal));
        } else if (response.status() != 200) {
            failed(
                    call,
                    Label.FAILED,
                    "status: " + response.status() + " (expected: 200, or one of the hook's statuses)");
        } else if (response.truncated()) {
            String limit = Sizes.format(HookLimits.RESPONSE_BYTES_MAX);
            failed(call, Label.FAILED, "response: too large (expected: at most " + limit + ")");
        } else {
            HookOutcome outcome;
            try {
                outcome = HookResponses.read(response.body(), config.event());
            } catch (IllegalArgumentException invalid) {
                failed(
                        call,
                        Label.FAILED,
                        "invalid response: " + Printable.escape(String.valueOf(invalid.getMessage())));
                return;
            }
            finish(call, outcome instanceof HookOutcome.Approved ? Label.APPROVED : Label.REFUSED, outcome);
        }
    }

    /** The client is not told the cause, which describes the backend. */
    private void failed(Call call, Label label, String cause) {
        warn(call, cause);
        String text = "the " + config.event().word() + " hook " + (label == Label.TIMEOUT ? "timed out" : "failed");
        finish(call, label, new HookOutcome.Refused(Refusal.INTERNAL.error(text + "; try again")));
    }

    private void overloaded(Call call) {
        warn(
                call,
                "all " + config.concurrency()
                        + " requests, or a user's share of them, are in flight; the backend is slow,"
                        + " or concurrency too low");
        String text = "the " + config.event().word() + " hook is overloaded; try again";
        finish(call, Label.OVERLOADED, new HookOutcome.Refused(Refusal.TOO_MANY_REQUESTS.error(text)));
    }

    private void finish(Call call, Label label, HookOutcome outcome) {
        pending.dec();
        Objects.requireNonNull(outcomes.get(label)).mark();
        call.outcome.complete(outcome);
    }

    private void warn(Call call, String cause) {
        long now = time.nanoTime();
        long due = nextLogNanos.get();
        if (now - due >= 0 && nextLogNanos.compareAndSet(due, now + LOG_INTERVAL_NANOS)) {
            String trace = call.request.headers().getOrDefault(TraceParents.HEADER, "");
            log.atWarn()
                    .addKeyValue(JsonLogs.TRACE_ID, TraceParents.isValid(trace) ? TraceParents.traceId(trace) : "")
                    .log("{}: {}; logged at most every 10 s", config, cause);
        }
    }
}
