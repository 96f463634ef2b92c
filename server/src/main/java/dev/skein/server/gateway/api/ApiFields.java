package dev.skein.server.gateway.api;

/** Fields of the server API that need a second look. */
final class ApiFields {

    private ApiFields() {}

    /**
     * A moment in milliseconds; 0: none.
     *
     * @throws IllegalArgumentException when it can't be one
     */
    static long millis(String name, long seconds) {
        if (seconds < 0 || seconds > 1L << 40) {
            throw new IllegalArgumentException(name + ": " + seconds + " (expected: seconds since 1970, or 0)");
        }
        return seconds * 1_000;
    }
}
