package dev.skein.server.runtime;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.EncoderBase;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;
import org.slf4j.event.KeyValuePair;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes each log event as one line of JSON. A log call names its shard by passing it as the first argument, and its
 * trace or namespace by a key-value pair. Thread-safe.
 */
public final class JsonLogs extends EncoderBase<ILoggingEvent> {

    public static final String TRACE_ID = "trace_id";
    public static final String NAMESPACE = "namespace";

    private static final Pattern SHARD = Pattern.compile("([a-z][a-z0-9_-]*)/(\\d{1,4})");

    /** Users' text stays text in a terminal. */
    private static final JsonMapper JSON =
            JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private final String node;

    JsonLogs(String node) {
        this.node = node;
    }

    /** Switches the whole process, unless a Logback file of the operator has other appenders. */
    public static void install(String node) {
        if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root
                && root.getAppender("console") instanceof OutputStreamAppender<ILoggingEvent> console) {
            console.setEncoder(new JsonLogs(node));
            // gRPC and OpenTelemetry log through java.util.logging.
            SLF4JBridgeHandler.removeHandlersForRootLogger();
            SLF4JBridgeHandler.install();
        }
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        ObjectNode line = JSON.createObjectNode()
                .put("time", event.getInstant().toString())
                .put("level", event.getLevel().toString())
                .put("node", node)
                .put("thread", event.getThreadName())
                .put("logger", event.getLoggerName())
                .put("message", event.getFormattedMessage());
        Object[] arguments = event.getArgumentArray();
        Matcher shard = SHARD.matcher(arguments == null || arguments.length == 0 ? "" : String.valueOf(arguments[0]));
        if (shard.matches()) {
            line.put(NAMESPACE, shard.group(1)).put("shard", Integer.parseInt(shard.group(2)));
        }
        for (KeyValuePair pair : Objects.requireNonNullElse(event.getKeyValuePairs(), List.<KeyValuePair>of())) {
            if (!"".equals(pair.value)) {
                line.put(pair.key, String.valueOf(pair.value));
            }
        }
        if (event.getThrowableProxy() != null) {
            line.put("exception", ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
        return (JSON.writeValueAsString(line) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] headerBytes() {
        return new byte[0];
    }

    @Override
    public byte[] footerBytes() {
        return new byte[0];
    }
}
