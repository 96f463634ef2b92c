package dev.skein.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.testing.TestNodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkeinServerMainTest {

    private static final String GOOD = """
            cluster:
              name: demo
              regions: [us]
              nodes:
                - {id: us-a, region: us, zone: a, peer: "127.0.0.1:7101", client: "127.0.0.1:7201"}
              namespaces: []
            node:
              id: us-a
              transport: plaintext
              dataDirectory: data/us-a
            """;

    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void saysThatAConfigurationIsGood() throws IOException {
        assertEquals(0, run("--config", file(GOOD), "--check-config"));

        assertTrue(out.toString().contains(": good; cluster demo with hash "), out::toString);
    }

    @Test
    void printsAConfigurationWithItsDefaults() throws IOException {
        assertEquals(0, run("--config", file(GOOD), "--print-config"));

        assertTrue(out.toString().contains("  snapshotEntries: 50000\n"), out::toString);
    }

    @Test
    void tellsEveryProblemOnALineOfItsOwnAndEndsWithTwo() throws IOException {
        String bad = GOOD.replace("demo", "Demo").replace("dataDirectory", "dir");

        assertEquals(2, run("--config", file(bad)));

        assertEquals(3, err.toString().lines().count(), err::toString);
        assertTrue(err.toString().startsWith("cluster.name: Demo (expected: "), err::toString);
    }

    @Test
    void checksTheCertificatesToo() throws IOException {
        Path absent = directory.resolve("absent.pem");
        String tls = GOOD.replace(
                "transport: plaintext",
                "tls: {certificate: \"" + absent + "\", key: \"" + absent + "\", trust: \"" + absent + "\"}");

        assertEquals(2, run("--config", file(tls), "--check-config"));

        assertEquals(
                "node.tls.certificate: " + absent + ": no such file",
                err.toString().strip());
    }

    @Test
    void aNodeThatIsNotToldHowToProtectItsConnectionsDoesNotStart() throws IOException {
        assertEquals(2, run("--config", file(GOOD.replace("  transport: plaintext\n", ""))));

        assertTrue(err.toString().startsWith("node.tls: missing (expected: certificate, key and trust"), err::toString);
        assertTrue(err.toString().contains("node.transport: plaintext, if all nodes are on loopback"), err::toString);
    }

    @Test
    void anOpenNodeOnAllInterfacesIsToldWhatToAdd() throws IOException {
        String exposed = GOOD.replace(
                "transport: plaintext", "tls: {certificate: a, key: b, trust: c}\n  listen: {client: '0.0.0.0:7201'}");

        assertEquals(2, run("--config", file(exposed), "--check-config"));

        assertEquals(
                "node.access: missing (expected: a mapping such as {rootKey: FILE}, or none to let anyone do anything,"
                        + " because 0.0.0.0:7201 is not a loopback address)",
                err.toString().strip());
    }

    @Test
    void aSecretThatUsersCouldGuessIsRefused() throws IOException {
        String issuer = GOOD + "  access: {tokens: {secret: %s, audience: skein}}\n";

        assertEquals(2, run("--config", file(issuer.formatted("s".repeat(31))), "--check-config"));
        assertEquals(0, run("--config", file(issuer.formatted("s".repeat(32))), "--check-config"));

        assertTrue(err.toString().startsWith("node.access.tokens: a short secret (expected: at least 32 bytes)"));
    }

    @Test
    void aDataDirectoryOfALaterLevelEndsWithSixAndStaysUnchanged() throws IOException {
        String lines = "skein-storage 99\nsomething new\n";
        CRC32C crc = new CRC32C();
        crc.update(lines.getBytes(StandardCharsets.UTF_8));
        String identity = lines + String.format("crc32c %08x\n", crc.getValue());
        Path data = Files.createDirectory(directory.resolve("us-a"));
        Files.writeString(data.resolve("identity"), identity);

        assertEquals(6, run("--config", file(new TestNodes(directory, "[]", "us").text("us"))));

        assertTrue(err.toString().startsWith("feature level of data directory " + data + ": 99 (expected: at most"));
        assertEquals(identity, Files.readString(data.resolve("identity")));
        assertEquals(Set.of("identity"), Set.of(data.toFile().list()));
    }

    @Test
    void aBadCommandLineEndsWithTwo() {
        assertEquals(2, run("--konfig", "x"));
        assertEquals(2, run());
        assertEquals(2, run("--config", directory.resolve("absent").toString()));
    }

    @Test
    void helpNamesTheExitStatuses() {
        assertEquals(0, run("--help"));

        assertTrue(out.toString().contains("a port is in use"), out::toString);
    }

    private String file(String text) throws IOException {
        return Files.writeString(directory.resolve("node.yaml"), text).toString();
    }

    private int run(String... args) {
        return SkeinServerMain.run(args, new PrintWriter(out, true), new PrintWriter(err, true));
    }
}
