package dev.skein.server.gateway.console.api;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.GroupDescription;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupJsonTest {

    @Test
    void aWebhooksSecretIsLeftOutEvenIfTheDescriptionHasIt() {
        GroupDescription.Builder group = GroupDescription.newBuilder();
        group.getGroupBuilder()
                .getSpecBuilder()
                .getWebhookBuilder()
                .setUrl("https://hooks.example/in")
                .setSecret("whsec_c2VjcmV0");

        String shown = GroupJson.list(List.of(group.build())) + " " + GroupJson.details(group.build());

        assertTrue(shown.contains("https://hooks.example/in"), shown);
        assertFalse(shown.contains("c2VjcmV0"), shown);
    }
}
