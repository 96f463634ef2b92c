package dev.skein.client.internal.stream;

import dev.skein.client.internal.core.Counters;
import dev.skein.client.internal.core.Timers;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * What a pattern subscription or a watched list of rooms uses of its client.
 *
 * @param loop the client's loop
 * @param timers of the loop
 * @param callbacks completes the application's futures
 * @param listeners calls the application's listeners
 * @param random for the jitter of reconnects
 * @param counters the client's statistics
 */
public record StreamContext(
        Executor loop,
        Timers timers,
        Executor callbacks,
        Executor listeners,
        RandomGenerator random,
        Counters counters) {}
