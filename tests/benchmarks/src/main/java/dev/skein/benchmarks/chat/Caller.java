package dev.skein.benchmarks.chat;

import java.util.Map;

/**
 * One interface of a system.
 *
 * @param calls the operations that it has
 */
record Caller(String name, Map<Operation, Call> calls) {

    /** Makes one request, waits for the response, and throws if that is not the expected one. */
    interface Call {
        void run(Turn turn) throws Exception;
    }
}
