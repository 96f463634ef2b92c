package dev.skein.benchmarks.measure;

/**
 * What was sent over TCP.
 *
 * @param bytes of TCP payload; TLS records count, TCP and IP headers do not
 * @param segments that carried data; on the loopback interface, about one per write of up to 64 KiB
 */
public record Sent(long bytes, long segments) {

    static final Sent NOTHING = new Sent(0, 0);

    Sent plus(Sent other) {
        return new Sent(bytes + other.bytes, segments + other.segments);
    }

    Sent minus(Sent other) {
        return new Sent(bytes - other.bytes, segments - other.segments);
    }
}
