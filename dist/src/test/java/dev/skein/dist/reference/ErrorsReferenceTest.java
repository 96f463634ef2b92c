package dev.skein.dist.reference;

import static dev.skein.core.testing.ReferencePage.escape;
import static dev.skein.core.testing.ReferencePage.item;
import static dev.skein.core.testing.ReferencePage.wrap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.testing.ReferencePage;
import dev.skein.proto.edge.v1.Unsubscribe;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.access.jwt.RefusalCause;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.wire.Errors;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Generates {@code docs/reference/errors.md}. A reason's cause and next step are its comment in {@code error.proto}.
 * The template explains the other codes, and must have a row for each.
 */
class ErrorsReferenceTest {

    private static final Path CATALOGUE = Path.of("../proto/src/main/proto/skein/error/v1/error.proto");

    @Test
    void thePageIsCurrent() throws Exception {
        Map<String, String> texts = new HashMap<>();
        String catalogue = Files.readString(CATALOGUE);
        for (Reason reason : Reason.values()) {
            if (reason != Reason.REASON_UNSPECIFIED && reason != Reason.UNRECOGNIZED) {
                texts.merge("reasons", reason(reason, catalogue), (all, next) -> all + "\n" + next);
            }
        }
        for (dev.skein.client.Reason reason : dev.skein.client.Reason.values()) {
            if (Reason.getDescriptor().findValueByName("REASON_" + reason) == null) {
                texts.put("client " + reason, "`" + reason + "`");
            }
        }
        for (RefusalCause cause : RefusalCause.values()) {
            texts.put("cause " + cause, "`" + cause.label() + "` | `" + Errors.shortName(cause.reason()) + "`");
        }
        gatewayCodes(texts);
        new ReferencePage("errors").check(texts);
    }

    private static String reason(Reason reason, String catalogue) {
        Matcher comment = Pattern.compile("((?: *//.*\\R)+) *" + reason + " =").matcher(catalogue);
        assertTrue(comment.find(), reason + " has no comment");
        String[] parts = escape(comment.group(1).replaceAll("\\s*//\\s*", " ")).split("Next step:", -1);
        assertEquals(2, parts.length, reason + " needs one comment line that starts with 'Next step:'");
        String retry = Errors.retryClass(reason).name().replace("RETRY_CLASS_", "");
        return "### `" + Errors.shortName(reason) + "`\n\n" + wrap("", parts[0]) + "\n"
                + item("gRPC code `" + Errors.grpcCode(reason) + "`, retry class `" + retry + "`.")
                + item("Next step:" + parts[1]);
    }

    private static void gatewayCodes(Map<String, String> texts) throws Exception {
        for (Refusal refusal : Refusal.values()) {
            var error = refusal.error();
            texts.put("error " + refusal, error.getCode() + " | " + error.getMessage());
            if (error.getTemporary()) {
                texts.merge("temporary", String.valueOf(error.getCode()), (all, next) -> all + " and " + next);
            }
        }
        Constants constants = new Constants();
        constants.of("Farewell").forEach((name, value) -> {
            if (value instanceof Farewell close) {
                texts.put("close " + name, close.code() + " | " + close.reason());
            }
        });
        constants.of("EdgeSubscription").forEach((name, value) -> {
            if (value instanceof Unsubscribe end) {
                texts.put("unsubscribe " + name, end.getCode() + " | " + end.getReason());
            }
        });
    }
}
