package dev.skein.server.config;

import java.net.URI;
import java.util.Optional;

/** How a node reports what it does, besides metrics. */
public record Telemetry(LogFormat logFormat, Optional<Tracing> tracing) {

    /** Of the node's own log. */
    public enum LogFormat {
        TEXT,
        JSON
    }

    /** @param sampleOneIn of the publishes without a trace context; 0: none */
    public record Tracing(URI endpoint, long sampleOneIn) {}
}
