package dev.skein.server.runtime.metrics;

import java.util.Optional;

/** What a rolling update asks at the metrics port. Called on the thread that collects metrics. */
public interface RolloutProbes {

    /** An HTTP status, and a line of text. */
    record Response(int status, String text) {
        public static final Response OK = new Response(200, "ok");

        /** 200 for an empty problem, and otherwise 503. */
        public static Response of(String problem) {
            return problem.isEmpty() ? OK : new Response(503, problem);
        }
    }

    /** @param node empty for this one */
    Response safeToStop(Optional<String> node);

    /** Whether a ready node also meets a condition of {@code /ready?require=}. */
    Response meets(String condition);
}
