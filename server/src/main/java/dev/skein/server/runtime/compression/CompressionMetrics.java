package dev.skein.server.runtime.compression;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import java.util.concurrent.atomic.AtomicInteger;

/** The bytes of all compressed connections of a node, before and after compression. Thread-safe. */
record CompressionMetrics(
        Meter uncompressedSent,
        Meter compressedSent,
        Meter uncompressedReceived,
        Meter compressedReceived,
        AtomicInteger connections) {

    static CompressionMetrics register(MetricRegistry registry) {
        AtomicInteger connections = new AtomicInteger();
        registry.registerGauge("link.compressedConnections", connections::get);
        return new CompressionMetrics(
                registry.meter("link.uncompressedBytesSent"),
                registry.meter("link.compressedBytesSent"),
                registry.meter("link.uncompressedBytesReceived"),
                registry.meter("link.compressedBytesReceived"),
                connections);
    }
}
