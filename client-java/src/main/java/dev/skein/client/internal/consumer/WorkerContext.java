package dev.skein.client.internal.consumer;

import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.internal.core.Counters;
import dev.skein.client.internal.core.StreamLink;
import dev.skein.client.internal.core.Timers;
import dev.skein.proto.client.v1.ConsumeRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;

/**
 * What a worker uses of its client.
 *
 * @param agent the application's name
 * @param loop the client's loop
 * @param timers of the loop; other threads read only the clock
 * @param callbacks completes the application's futures
 * @param random for the jitter of reconnects
 * @param counters the client's statistics
 * @param streams opens Consume streams, whose responses are still encoded
 * @param publisher publishes one message to a channel
 */
public record WorkerContext(
        String agent,
        Executor loop,
        Timers timers,
        Executor callbacks,
        RandomGenerator random,
        Counters counters,
        StreamLink.Opener<ConsumeRequest, byte[]> streams,
        BiFunction<String, OutgoingMessage, CompletableFuture<Receipt>> publisher) {}
