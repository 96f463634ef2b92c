package dev.skein.systemtests.consumers;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.skein.client.Credential;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.server.SkeinServer;
import dev.skein.server.testing.TestNodes;
import dev.skein.systemtests.access.Issuer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dead letters whose group was deleted at feature level 8, when nothing recorded their channel. */
class EarlierLettersIT {

    private static final String ROOT = "root.0123456789abcdef0123456789abcdef";
    private static final Issuer ISSUER = new Issuer("0123456789abcdef0123456789abcdef");

    @Test
    void theUpgradeClosesTheirChannelToUsers(@TempDir Path directory) throws IOException {
        TestNodes nodes = new TestNodes(directory, "[{name: default, shards: 1}]", "us").withUniqueNames();
        String access = "  access: {rootKey: '%s', tokens: {jwks: '%s', audience: %s}}\n"
                .formatted(
                        Files.writeString(directory.resolve("root"), ROOT),
                        Files.writeString(directory.resolve("jwks"), ISSUER.jwks()),
                        Issuer.AUDIENCE);
        Credential ann = Credential.token(ISSUER.token("ann", 3_600));
        try (SkeinServer node = nodes.withNodeOptions(access + "  featureLevelMax: 8\n")
                        .startAll()
                        .getFirst();
                SkeinClient root = connect(node, Credential.apiKey(ROOT));
                SkeinClient user = connect(node, ann)) {
            Letters letters = new Letters(root);
            letters.publish("jobs", "private");
            letters.rejectAndDeleteGroup("jobs", "dead");
            assertEquals("private", new Letters(user).texts("dead"));
        }

        try (SkeinServer node = nodes.withNodeOptions(access).startAll().getFirst();
                SkeinClient root = connect(node, Credential.apiKey(ROOT));
                SkeinClient user = connect(node, ann)) {
            eventually(() -> assertEquals(
                    Reason.PERMISSION_DENIED,
                    assertThrows(SkeinException.class, () -> new Letters(user).texts("dead"))
                            .reason()));
            assertEquals("private", new Letters(user).texts("jobs"));
            assertEquals("private", new Letters(root).texts("dead"));
        }
    }

    private static SkeinClient connect(SkeinServer node, Credential credential) {
        return SkeinClient.builder()
                .endpoints(node.clientAddress())
                .credential(credential)
                .build();
    }
}
