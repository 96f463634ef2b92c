package dev.skein.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.config.AccessConfig.ConnectionQuota;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessConfigTest {

    @Test
    void isOffUnlessAsked() {
        assertEquals(Optional.empty(), read("").node().access());
        assertEquals(
                Optional.of(new AccessConfig(
                        Optional.empty(), List.of(), List.of(), Optional.empty(), ConnectionQuota.NONE)),
                read("  access: {}\n").node().access());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "metrics: '0.0.0.0:7202'",
                "edge: {listen: '0.0.0.0:7203', tls: {certificate: a, key: b}}",
                "edge: {listen: '127.0.0.1:7203', transport: proxied}",
                "edge: {listen: '127.0.0.1:7203', advertised: 'https://chat.example'}"
            })
    void anOpenNodeThatOthersMayReachMustSaySo(String listener) {
        refused("node.access: missing (expected: a mapping such as", "  " + listener + "\n");

        SkeinConfig open = read("  access: none\n  " + listener + "\n");

        assertEquals(Optional.empty(), open.node().access());
        assertEquals(
                open.node(),
                SkeinConfig.parse(ConfigPrinter.print(open), "printed").node());
    }

    @Test
    void isReadAndPrintedWithTheSameMeaning() {
        SkeinConfig config = read("  access:\n    rootKey: /k\n    connectionMessagesPerSecond: 10\n"
                + "    connectionBytesPerSecond: 1MiB\n    connectionStreams: 3\n"
                + "    tokens: {jwks: /j, audience: a, issuer: i, lifetimeMax: 1h}\n");

        AccessConfig access = config.node().access().orElseThrow();
        assertEquals(new ConnectionQuota(10, 1 << 20, 3), access.connection());
        assertEquals(
                List.of(IssuerConfig.of(
                        "node.access.tokens",
                        new KeySource.JwksFile(Path.of("/j")),
                        ClaimRules.strict("a", Optional.of("i"), Duration.ofHours(1)))),
                access.issuers());
        assertEquals(
                config.node(),
                SkeinConfig.parse(ConfigPrinter.print(config), "printed").node());
    }

    @Test
    void namesWhatIsWrong() {
        refused("node.access.rootkeys: unknown key", "  access: {rootkeys: /k}\n");
        refused("node.access.tokens.audience: missing", "  access: {tokens: {jwks: /j}}\n");
        refused(
                "node.access.tokens.lifetimeMax: 32d",
                "  access: {tokens: {jwks: /j, audience: a, lifetimeMax: 32d}}\n");
        refused("node.access: not shown (expected: a mapping, or none)", "  access: true\n");
        refused("node.access.tokens.holders: unspecified", "  access: {tokens: {jwks: /j, holders: unspecified}}\n");
        refused("node.access.connectionStreams: -1", "  access: {connectionStreams: -1}\n");
    }

    @Test
    void printsEverySettingAndNoSecret() {
        SkeinConfig config = read("""
                  access:
                    tokens: {secret: 0123, profile: Centrifugo, allow: "subscribe, History=chat:$*", accepts: connection}
                    issuers:
                      - {jwksUrl: "https://id.test/certs", jwksTrust: /ca, jwksRefresh: 1h, audience: a, userClaim: email}
                      - {secretFile: /s, requiredClaims: [sub, exp], clientPort: false}
                      - {publicKey: /p, requiredClaims: [], lifetimeMax: 2h}
                    apiKeys:
                      - key: hunter2
                      - {name: shop, keyFile: /k, allow: ["publish=orders:*"], clientPort: true}
                    guests: {}
                """);

        String printed = ConfigPrinter.print(config);

        assertFalse(printed.contains("hunter2") || config.toString().contains("hunter2"), printed);
        Map<String, String> secrets = Map.of("SKEIN_TOKENS_SECRET", "0123", "SKEIN_API_1_KEY", "hunter2");
        assertEquals(
                config.node(), SkeinConfig.parse(printed, "printed", secrets).node());
        assertThrows(ConfigException.class, () -> SkeinConfig.parse(printed, "printed", Map.of()));
    }

    @Test
    void namesWhatIsWrongWithIssuersKeysAndGuests() {
        refused("node.access.tokens.audience: missing", "  access: {tokens: {secret: s}}\n");
        refused("node.access.tokens.jwks: missing", "  access: {tokens: {audience: a}}\n");
        refused("node.access.tokens: jwks and secret", "  access: {tokens: {jwks: /j, secret: s, audience: a}}\n");
        refused(
                "node.access.tokens.jwksTrust: present",
                "  access: {tokens: {jwks: /j, jwksTrust: /c, audience: a}}\n");
        refused("node.access.tokens.secret: not shown", "  access: {tokens: {secret: \"\", audience: a}}\n");
        for (String url : List.of("http://id.test/certs", "file:///certs", "https://me:pw@id.test/", "id.test")) {
            refused(
                    "node.access.issuers[0].jwksUrl: not shown (expected: an https:// URL",
                    "  access: {issuers: [{jwksUrl: \"" + url + "\"}]}\n");
        }
        refused("node.access.apiKeys[0]: no key", "  access: {apiKeys: [{name: a}]}\n");
        refused("node.access.apiKeys[1].name: a", "  access: {apiKeys: [{name: a, key: x}, {name: a, key: y}]}\n");
        refused("node.access.guests.allow: admin", "  access: {guests: {allow: [\"admin=*\"]}}\n");
        refused("node.access.guests.allow: read=*", "  access: {guests: {allow: [\"read=*\"]}}\n");
        refused("node.access.guests.allow, channels:", "  access: {guests: {allow: [\"subscribe=room\"]}}\n");
    }

    @Test
    void showsNoKeyThatWasWrittenInTheWrongPlace() {
        for (String access :
                List.of("{apiKeys: hunter2}", "{apiKeys: [hunter2]}", "{apiKey: hunter2}", "{tokens: hunter2}")) {
            ConfigException refused = assertThrows(ConfigException.class, () -> read("  access: " + access + "\n"));
            assertFalse(refused.problems().toString().contains("hunter2"), refused.problems()::toString);
        }
    }

    private static void refused(String problem, String lines) {
        ConfigException refused = assertThrows(ConfigException.class, () -> read(lines));
        assertTrue(
                refused.problems().stream().anyMatch(each -> each.startsWith(problem)), () -> "" + refused.problems());
    }

    private static SkeinConfig read(String lines) {
        return SkeinConfig.parse(ConfigText.GOOD + lines, "test.yaml");
    }
}
