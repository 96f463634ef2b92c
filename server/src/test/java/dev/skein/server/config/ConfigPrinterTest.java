package dev.skein.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfigPrinterTest {

    @Test
    void whatItPrintsReadsAsTheSame() {
        SkeinConfig config = SkeinConfig.parse(ConfigText.GOOD, "test.yaml");

        SkeinConfig again = SkeinConfig.parse(ConfigPrinter.print(config), "printed.yaml");

        assertEquals(config, again);
    }

    @Test
    void printsMetricsAndEmptyNamespacesToo() {
        String text = ConfigText.GOOD.replaceAll("(?s)  namespaces:.*node:", "  namespaces: []\nnode:")
                + "  metrics: \"127.0.0.1:0\"\n";
        SkeinConfig config = SkeinConfig.parse(text, "test.yaml");

        assertEquals(config, SkeinConfig.parse(ConfigPrinter.print(config), "printed.yaml"));
    }

    @Test
    void printsTls() {
        String text = ConfigText.with(
                "transport: plaintext",
                "tls: {certificate: a.pem, key: b.pem, trust: c.pem, clientCertificates: required}");
        SkeinConfig config = SkeinConfig.parse(text, "test.yaml");

        assertEquals(config, SkeinConfig.parse(ConfigPrinter.print(config), "printed.yaml"));
    }

    @Test
    void printsEveryKeyAndNoSecret() {
        SkeinConfig config = SkeinConfig.parse(ConfigText.RICHEST, "rich.yaml");
        String printed = ConfigPrinter.print(config);

        assertTrue(
                !printed.contains("whsec_A")
                        && !printed.contains("hunter")
                        && !config.toString().contains("hunter"),
                printed);
        Map<String, String> secrets = Map.of(
                "SKEIN_ISSUERS_0_SECRET",
                "hunter2",
                "SKEIN_API_1_KEY",
                "hunter3",
                "SKEIN_HOOKS_0_X_KEY",
                "hunter4",
                "SKEIN_HOOKS_1_SECRET",
                "whsec_" + "A".repeat(32));
        assertEquals(config, SkeinConfig.parse(printed, "printed.yaml", secrets));
    }

    @Test
    void explainsEveryOption() {
        String[] lines = ConfigPrinter.print(SkeinConfig.parse(ConfigText.GOOD, "test.yaml"))
                .split("\n");

        for (int i = 1; i < lines.length; i++) {
            boolean option = lines[i].matches("  [a-zA-Z]+:.*");
            assertTrue(!option || lines[i - 1].strip().startsWith("#"), lines[i]);
        }
    }
}
