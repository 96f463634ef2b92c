package dev.skein.server.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import dev.skein.core.ShardId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class JsonLogsTest {

    @Test
    void anEventIsOneLineWithItsShardAndTrace() {
        LoggingEvent event = new LoggingEvent(
                "",
                new LoggerContext().getLogger("test"),
                Level.WARN,
                "shard {}: {}",
                new IllegalStateException("broken"),
                new Object[] {new ShardId("acme", 3), "two\nlines \u001b[31m\u202e"});
        event.addKeyValuePair(new KeyValuePair(JsonLogs.TRACE_ID, "abc"));

        String line = new String(new JsonLogs("us-a").encode(event), StandardCharsets.UTF_8);

        assertTrue(line.matches("[ -~]+\n"), line);
        JsonNode json = new ObjectMapper().readTree(line);
        assertEquals(
                List.of("us-a", "WARN", "acme", "3", "abc", "shard acme/3: two\nlines \u001b[31m\u202e"),
                Stream.of("node", "level", "namespace", "shard", "trace_id", "message")
                        .map(name -> json.get(name).asString())
                        .toList());
        assertTrue(json.get("exception").asString().contains("broken"));
    }
}
