package dev.skein.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class TokenCommandTest {

    @TempDir
    private Path directory;

    private record Run(int exitCode, String out, String err) {}

    @Test
    void createsATokenThatTheConfigurationAccepts() throws IOException {
        String config = config("{secret: s, audience: app, issuer: me, lifetimeMax: 10m}");

        String token = create(
                "--config",
                config,
                "--user",
                "ann",
                "--allow",
                "subscribe,history=chat:*",
                "--claims",
                "{\"info\":{\"n\":1}}");
        JsonNode report = inspect(0, "--config", config, "Bearer " + token);

        assertEquals("accepted", report.path("result").asString());
        assertEquals("ann", report.path("user").asString());
        assertEquals("[\"subscribe,history=chat:*\"]", report.path("allow").toString());
        assertEquals(
                600,
                report.at("/claims/exp").asLong() - report.at("/claims/iat").asLong());
        assertEquals(1, report.at("/claims/info/n").asInt());
    }

    @Test
    void createsASubscriptionTokenWithTheIssuerOfSuchTokens() throws IOException {
        String config = config(
                "{secret: a, profile: centrifugo, accepts: connection}, issuers: [{secret: b, profile: centrifugo}]");

        JsonNode report =
                inspect(0, "--config", config, create("--config", config, "--channel", "c", "--ttl", "unlimited"));

        assertEquals("node.access.issuers[0]", report.path("issuer").asString());
        assertEquals("c", report.path("channel").asString());
        assertFalse(report.has("expires"));
    }

    @Test
    void signsWithASymmetricKeyOfAJwksFile() throws IOException {
        String jwks = file("jwks", "{\"keys\":[{\"kty\":\"oct\",\"kid\":\"k1\",\"k\":\"" + "x".repeat(44) + "\"}]}");
        String config = config("{jwks: " + jwks + ", audience: app, allow: ['subscribe=*']}");

        assertEquals(
                "k1",
                inspect(0, "--config", config, create("--config", config, "--user", "ann"))
                        .at("/header/kid")
                        .asString());
    }

    @ParameterizedTest
    @CsvSource({"RSA, 2048, PS384", "EC, 384, ES384", "Ed25519, 255, EdDSA"})
    void signsWithAPrivateKey(String type, int bits, String algorithm) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        String key = file("key", pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
        String config = config("{publicKey: "
                + file("public", pem("PUBLIC KEY", pair.getPublic().getEncoded())) + ", profile: centrifugo}");

        String token = create("--key", key, "--algorithm", algorithm, "--user", "ann");

        assertEquals(
                algorithm,
                inspect(0, "--config", config, token).at("/header/alg").asString());
    }

    @Test
    void explainsWhyATokenIsRefused() throws IOException {
        String secret = file("secret", "s\r\n");
        String token = create("--secret-file", secret, "--user", "ann");
        String expired = create("--secret-file", secret, "--claims", "{\"exp\":1700000000}");

        Run strict = run("inspect", "--config", config("{secret: s, audience: app}"), token);

        assertEquals(1, strict.exitCode());
        assertTrue(strict.out().startsWith("refused (audience): token aud: missing (expected: app)"), strict.out());
        assertEquals(
                "signature",
                inspect(1, "--secret-file", file("other", "t"), token)
                        .path("cause")
                        .asString());
        assertTrue(inspect(1, "--secret-file", secret, expired)
                .path("message")
                .asString()
                .contains("2023-11-14T22:13:20Z"));
        assertEquals("malformed", inspect(1, "nonsense").path("cause").asString());
    }

    @Test
    void decodesWithoutAKeyAndKeepsClaimsFromControllingTheTerminal() throws IOException {
        String secret = file("secret", "s");
        String token = create("--secret-file", secret, "--claims", "{\"sub\":\"a\\u001b[2J\\u009b\"}");

        assertEquals("unverified", inspect(0, token).path("result").asString());
        String shown = run("inspect", "--secret-file", secret, token).out();
        assertFalse(shown.contains("\u001b") || shown.contains("\u009b"), shown);
    }

    @Test
    void printsNoTokenThatTheConfigurationWouldRefuse() throws IOException {
        Run run = run("create", "--config", config("{secret: s, audience: app}"), "--user", "ann");

        assertEquals(2, run.exitCode());
        assertEquals("", run.out());
        assertTrue(run.err().contains("would refuse this token: token caps: missing"), run.err());
    }

    private static String create(String... arguments) {
        Run run = run("create", arguments);
        assertEquals(0, run.exitCode(), run.err());
        return run.out().strip();
    }

    private static JsonNode inspect(int exitCode, String... arguments) throws IOException {
        Run run = run(
                "inspect",
                Stream.concat(Stream.of("--json"), Stream.of(arguments)).toArray(String[]::new));
        assertEquals(exitCode, run.exitCode(), run.toString());
        return new ObjectMapper().readTree(run.out());
    }

    private static Run run(String command, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = SkeinCli.execute(
                new PrintWriter(out, true),
                new PrintWriter(err, true),
                Stream.concat(Stream.of("token", command), Stream.of(arguments)).toArray(String[]::new));
        return new Run(exitCode, out.toString(), err.toString());
    }

    private String config(String tokens) throws IOException {
        return file("node.yaml", """
                cluster:
                  name: test
                  regions: [us]
                  nodes: [{id: us-a, region: us, zone: a, peer: "127.0.0.1:1", client: "127.0.0.1:2"}]
                node: {id: us-a, transport: plaintext, dataDirectory: data, access: {tokens: %s}}
                """.formatted(tokens));
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private static String pem(String type, byte[] content) {
        return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + type
                + "-----\n";
    }
}
