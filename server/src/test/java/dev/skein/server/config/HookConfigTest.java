package dev.skein.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HookConfigTest {

    private static final String ACCESS = "  access: {}\n";

    @Test
    void aHookNeedsOnlyItsEventAndEndpointAndTakesCentrifugosSpelling() {
        NodeConfig node = parse("", "[]", "{event: publish, URL, http_headers: X-Real-IP}");

        HookConfig hook = node.edge().orElseThrow().hooks().get(0);
        assertEquals(List.of("*"), hook.scope());
        assertEquals(Duration.ofSeconds(1), hook.timeout());
        assertEquals(List.of("x-real-ip"), hook.format().httpHeaders());
        assertEquals(List.of(), node.webhooks().allow());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{URL} | [0].event: missing",
                "{event: send, URL} | [0].event: send",
                "{event: rpc} | [0].endpoint: missing",
                "{event: rpc, endpoint: 'https://me:hunter2@app.example'} | [0].endpoint: not shown",
                "{event: rpc, endpoint: 'grpc://app.example'} | [0].endpoint: not shown",
                "{event: connect, URL}, {event: connect, URL} | [1].event: connect (expected: at most one",
                "{event: rpc, URL, channels: 'chat:*'} | [0].channels: present",
                "{event: publish, URL, channels: chat} | [0].channels: chat",
                "{event: publish, URL, channels: []} | [0].channels: an empty list",
                "{event: subscribe, URL, allow: 'subscribe=*'} | [0].allow: present",
                "{event: connect, URL, allow: 'admin=*'} | [0].allow: admin",
                "{event: rpc, URL, httpHeaders: [Host]} | [0].httpHeaders[0]: Host",
                "{event: rpc, URL, staticHeaders: {X-Key: hunter2}} | [0].staticHeaders: a mapping",
                "{event: rpc, URL, staticHeaders: ['X-Key: hunter2']} | [0].staticHeaders[0]: a text",
                "{event: rpc, URL, staticHeaders: [{name: X, value: hunter2é}]} | [0].staticHeaders[0].value: not shown"
            })
    void aWrongHookIsRefusedWithoutShowingASecret(String hooks, String problem) {
        String message = problems(ACCESS, "[]", hooks);

        assertTrue(message.contains("node.edge.hooks" + problem), message);
        assertFalse(message.contains("hunter2"), message);
    }

    @Test
    void aConnectHookNeedsAccessControl() {
        assertTrue(problems("", "[]", "{event: connect, URL}").contains("only with node.access"));
    }

    @Test
    void cookiesAreNotForwardedForPagesOfEveryOrigin() {
        String hook = "{event: connect, URL, httpHeaders: [Cookie]}";

        assertTrue(problems(ACCESS, "['*']", hook).contains("node.edge.origins: *"));
        assertTrue(problems(ACCESS, "['https://*']", hook).contains("node.edge.origins: https://*"));
        parse(ACCESS, "['https://*.example.com', 'http://localhost:*']", hook);
    }

    private static String problems(String access, String origins, String hooks) {
        return assertThrows(ConfigException.class, () -> parse(access, origins, hooks))
                .getMessage();
    }

    private static NodeConfig parse(String access, String origins, String hooks) {
        String edge = "  edge: {listen: '127.0.0.1:0', origins: %s, hooks: [%s]}\n"
                .formatted(origins, hooks.replace("URL", "endpoint: 'https://app.example/hook'"));
        return SkeinConfig.parse(ConfigText.GOOD + access + edge, "test.yaml").node();
    }
}
