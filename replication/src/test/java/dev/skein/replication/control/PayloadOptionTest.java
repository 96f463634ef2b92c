package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.PayloadFormat;
import org.junit.jupiter.api.Test;

class PayloadOptionTest {
    private static final NamespaceSpec PLAIN =
            NamespaceSpec.newBuilder().setName("web").build();
    private static final AlterNamespaceRequest TO_JSON = AlterNamespaceRequest.newBuilder()
            .setPayload(PayloadFormat.PAYLOAD_FORMAT_JSON)
            .build();

    @Test
    void belowItsLevelAChangeIsIgnoredAsEarlierReleasesIgnoreIt() {
        assertEquals(PLAIN, NamespaceRules.alter(PLAIN, TO_JSON, FeatureLevel.BOUNDED_STATE));
    }

    @Test
    void otherChangesKeepIt() {
        NamespaceSpec json = NamespaceRules.alter(PLAIN, TO_JSON, FeatureLevel.PAYLOAD_FORMAT);

        assertEquals(PayloadFormat.PAYLOAD_FORMAT_JSON, json.getPayload());
        assertEquals(
                json,
                NamespaceRules.alter(json, AlterNamespaceRequest.getDefaultInstance(), FeatureLevel.PAYLOAD_FORMAT));
    }
}
