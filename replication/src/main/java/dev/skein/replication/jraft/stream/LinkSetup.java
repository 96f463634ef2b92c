package dev.skein.replication.jraft.stream;

import dev.skein.core.TimeSource;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.jraft.AnswerTimes;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * What every part of one node's links shares.
 *
 * @param unheard nodes of which this one has heard nothing for about a second
 * @param fence the one in force
 * @param processId random, so that peers can tell a restart from an interrupted link
 * @param starting whether this node does not serve clients yet
 */
public record LinkSetup(
        LinkConfig config,
        LinkEnvironment environment,
        LinkThreads threads,
        LinkMetrics metrics,
        AnswerTimes answerTimes,
        Supplier<List<String>> unheard,
        Supplier<LinkFence> fence,
        LatencyWatch latency,
        long processId,
        AtomicBoolean starting) {

    public DiskFitness disk() {
        return environment.disk();
    }

    public TimeSource time() {
        return environment.time();
    }
}
