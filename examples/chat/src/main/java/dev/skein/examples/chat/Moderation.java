package dev.skein.examples.chat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The publish hook. The gateway asks it about every message from a browser, and stores only what it returns. While the
 * backend does not respond, the gateway refuses messages.
 *
 * <p>The hook has no side effects, so it need not authenticate the gateway. A hook that has some should check a header
 * from {@code staticHeaders}.
 */
final class Moderation {

    /** Codes from 400 to 1999 belong to the application, and reach the browser with their text. */
    static final int REFUSED = 1_000;

    private static final int TEXT_LENGTH_MAX = 1_000;
    private static final Pattern LINK = Pattern.compile("https?://", Pattern.CASE_INSENSITIVE);
    private static final Pattern RUDE_WORD = Pattern.compile("\\b(darn|heck)\\b", Pattern.CASE_INSENSITIVE);

    private Moderation() {}

    /** Refuses links, masks rude words, and sets the sender to the user whose token the gateway has verified. */
    static Map<String, Object> review(JsonNode request) {
        String text = request.at("/data/text").asText("").strip();
        if (text.isEmpty() || text.length() > TEXT_LENGTH_MAX) {
            return refusal("text: %d characters (expected: 1 to %d)".formatted(text.length(), TEXT_LENGTH_MAX));
        }
        if (LINK.matcher(text).find()) {
            return refusal("Links are not allowed here.");
        }
        String masked = RUDE_WORD.matcher(text).replaceAll("****");
        return Map.of(
                "result", Map.of("data", Map.of("user", request.path("user").asText(), "text", masked)));
    }

    private static Map<String, Object> refusal(String message) {
        return Map.of("error", Map.of("code", REFUSED, "message", message));
    }
}
