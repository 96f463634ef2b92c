package dev.skein.systemtests.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.cli.SkeinCli;
import dev.skein.cli.certificates.CertifiedKey;
import dev.skein.server.SkeinServer;
import dev.skein.server.config.SkeinConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node, its gateway and the command line (through the Java client) with traditional keys in combined files. */
@Timeout(120)
class PemFormatsIT {

    @TempDir
    private Path directory;

    private final TestAuthority authority = new TestAuthority();
    private final StringWriter output = new StringWriter();

    @Test
    void mutualTlsWorksWithTraditionalKeysInCombinedFiles() throws IOException {
        TlsNodes nodes = new TlsNodes(directory, authority, "us");
        String own = combined(authority.node(TlsNodes.CLUSTER, "us", "us-a"));
        Files.writeString(nodes.certificate("us"), own);
        Files.writeString(CertifiedKey.keyFile(directory, "us-a"), own);
        nodes.trust("\ufeff" + authority.certificate().replace("\n", "\r\n"));
        Path client =
                Files.writeString(directory.resolve("client.pem"), combined(authority.client(TlsNodes.CLUSTER, "ann")));
        String gateway = "  edge: {listen: \"127.0.0.1:0\", tls: {certificate: \"%1$s\", key: \"%1$s\"}}\n"
                .formatted(nodes.certificate("us"));

        SkeinServer node = SkeinServer.start(
                SkeinConfig.parse(nodes.text("us", "clientCertificates: required") + gateway, "test.yaml"));
        try {
            assertEquals(0, status(nodes, client, client), output::toString);

            Path encrypted = Files.writeString(
                    directory.resolve("encrypted.pem"),
                    authority.own().key().replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY"));
            assertEquals(2, status(nodes, client, encrypted), output::toString);
            assertTrue(output.toString().contains("the private key is encrypted"), output::toString);
        } finally {
            node.closeAtOnce();
        }
    }

    private int status(TlsNodes nodes, Path certificate, Path key) {
        PrintWriter writer = new PrintWriter(output, true);
        return SkeinCli.execute(
                writer,
                writer,
                "status",
                "--endpoints=" + nodes.client("us"),
                "--tls-trust=" + nodes.trust(),
                "--tls-certificate=" + certificate,
                "--tls-key=" + key);
    }

    /** EC PARAMETERS, a SEC 1 key, the authority and the certificate, with bag attributes, a BOM and CRLF. */
    private String combined(CertifiedKey certified) throws IOException {
        StringWriter text = new StringWriter();
        try (PEMParser parser = new PEMParser(new StringReader(certified.key()));
                PemWriter writer = new PemWriter(text)) {
            PrivateKeyInfo key = (PrivateKeyInfo) parser.readObject();
            byte[] curve = key.getPrivateKeyAlgorithm()
                    .getParameters()
                    .toASN1Primitive()
                    .getEncoded();
            writer.writeObject(new PemObject("EC PARAMETERS", curve));
            var sec1 = new ECPrivateKey(
                    256,
                    ECPrivateKey.getInstance(key.parsePrivateKey()).getKey(),
                    key.getPrivateKeyAlgorithm().getParameters());
            writer.writeObject(new PemObject("EC PRIVATE KEY", sec1.getEncoded()));
        }
        String pem =
                text + "Bag Attributes\n    localKeyID: 01 02\n" + authority.certificate() + certified.certificate();
        return "\ufeff" + pem.replace("\n", "\r\n");
    }
}
