package dev.skein.replication.consumer;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * What the dispatchers of all shards of a node share.
 *
 * @param bufferBytes what they may read ahead in total. Each may exceed its share by one page
 * @param dispatchers how many of them are running
 */
public record DispatchContext(
        Scheduler scheduler, DeadLetters deadLetters, long bufferBytes, AtomicInteger dispatchers) {

    /** Runs tasks on threads that may wait for the disk. It discards them once the node is stopping. */
    public interface Scheduler {
        void schedule(Runnable task, long delayNanos);
    }
}
