package dev.skein.server.consumer.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.WebhookSpec;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

class WebhookRulesTest {
    private static final List<String> ALLOW = List.of("https://app.example/hooks");

    @Test
    void fillsInDefaultsAndANewSecret() {
        WebhookSpec accepted = WebhookRules.accept(spec().build(), ALLOW);

        assertEquals(
                spec().setBatchMessagesMax(100)
                        .setTimeoutMs(15_000)
                        .setConcurrency(4)
                        .build(),
                WebhookRules.redacted(accepted));
        assertEquals(accepted, WebhookRules.accept(accepted, ALLOW));
        assertNotEquals(
                accepted.getSecret(), WebhookRules.accept(spec().build(), ALLOW).getSecret());
    }

    @Test
    void namesTheFieldThatItRefuses() {
        assertEquals(
                "webhook.url: https://app.example/other (expected: a URL that matches node.webhooks.allow in the"
                        + " node's configuration)",
                refusal(spec().setUrl("https://app.example/other")));
        assertEquals("webhook.concurrency: 65 (expected: 1 to 64)", refusal(spec().setConcurrency(65)));
        assertEquals("webhook.timeout_ms: 99 (expected: 100 to 120000)", refusal(spec().setTimeoutMs(99)));
        assertEquals(
                "webhook.batch_messages_max: 4294967295 (expected: 1 to 1000)",
                refusal(spec().setBatchMessagesMax(-1)));
    }

    @Test
    void refusesAWeakOrMalformedSecretWithoutShowingIt() {
        Base64.Encoder base64 = Base64.getEncoder();
        for (String secret : List.of(
                "whsec_" + base64.encodeToString(new byte[23]),
                "whsec_" + base64.encodeToString(new byte[65]),
                "whsec_AAAA AAAA!",
                base64.encodeToString(new byte[32]))) {
            String text = refusal(spec().setSecret(secret));
            assertTrue(text.startsWith("webhook.secret: not shown"), text);
            assertFalse(text.contains("AAAA"), text);
        }
    }

    private static WebhookSpec.Builder spec() {
        return WebhookSpec.newBuilder().setUrl("https://app.example/hooks/chat");
    }

    private static String refusal(WebhookSpec.Builder spec) {
        return assertThrows(IllegalArgumentException.class, () -> WebhookRules.accept(spec.build(), ALLOW))
                .getMessage();
    }
}
