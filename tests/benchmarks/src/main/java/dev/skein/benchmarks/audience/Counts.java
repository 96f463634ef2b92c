package dev.skein.benchmarks.audience;

import dev.skein.benchmarks.measure.LatencyRecorder;
import tools.jackson.databind.JsonNode;

/** What the viewers of one process have seen. Owned by the event loop. */
final class Counts {
    final LatencyRecorder delays = new LatencyRecorder();
    long bytes;
    long repeats;
    long jumps;
    long disconnects;
    String lastProblem = "";

    /** A writer's message begins with the time at which it was sent. All processes of a machine share that clock. */
    void delivered(JsonNode publication, boolean isRepeat) {
        repeats += isRepeat ? 1 : 0;
        JsonNode sentNanos = publication.path("data").path(0);
        if (sentNanos.isNumber()) {
            delays.record(sentNanos.asLong(), System.nanoTime());
        }
    }
}
