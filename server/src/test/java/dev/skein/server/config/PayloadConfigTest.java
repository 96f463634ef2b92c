package dev.skein.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.skein.proto.admin.v1.PayloadFormat;
import org.junit.jupiter.api.Test;

class PayloadConfigTest {
    private static final String FILE = """
            cluster:
              name: test
              regions: [us]
              timing: lan
              nodes: [{id: us-a, region: us, zone: a, peer: "127.0.0.1:7101", client: "127.0.0.1:7201"}]
              namespaces: [{name: web, OPTION}]
            node: {id: us-a, transport: plaintext, dataDirectory: data}
            """;

    @Test
    void theDefaultIsNotPartOfTheClusterHash() {
        assertFalse(config("payload: any").cluster().canonical().contains("payload"));
        assertNotEquals(
                config("payload: any").cluster().hash(),
                config("payload: json").cluster().hash());
    }

    @Test
    void theOptionSurvivesPrintingAndReachesTheNamespace() {
        SkeinConfig printed = SkeinConfig.parse(ConfigPrinter.print(config("payload: JSON_OBJECT")), "printed.yaml");

        assertEquals(
                PayloadFormat.PAYLOAD_FORMAT_JSON_OBJECT,
                printed.cluster().namespaces().get(0).getPayload());
    }

    private static SkeinConfig config(String option) {
        return SkeinConfig.parse(FILE.replace("OPTION", option), "test.yaml");
    }
}
