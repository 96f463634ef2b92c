package dev.skein.systemtests.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** A page in a headless Chromium, which all pages of a Node.js process share. */
final class Page {

    /** An element that takes more presses is out of a user's reach. */
    private static final int TABS_MAX = 12;

    private static final int ARROWS_MAX = 1_000;

    private final NodeJs nodeJs;
    private final int number;

    private Page(NodeJs nodeJs) {
        this.nodeJs = nodeJs;
        this.number = nodeJs.add(new SdkEvents());
    }

    /** Starts the browser; empty where none can be had. */
    static Optional<String> launch(NodeJs nodeJs) {
        return Optional.ofNullable(new Page(nodeJs).ask("launch", Map.of()).stringValue(null));
    }

    /**
     * Opens a page.
     *
     * @param scheme {@code light} or {@code dark}
     */
    static Page open(NodeJs nodeJs, String url, int width, int height, String scheme) {
        Page page = new Page(nodeJs);
        page.ask("open", Map.of("url", url, "width", width, "height", height, "scheme", scheme));
        return page;
    }

    /** Waits until an expression of the page is true. */
    Page await(String condition) {
        ask("wait", Map.of("condition", condition));
        return this;
    }

    JsonNode evaluate(String expression) {
        return ask("evaluate", Map.of("expression", expression));
    }

    /** Says something in the chat. */
    void say(String text) {
        fill("#text", text).click("#send");
    }

    /** Presses a key for each character, wherever the focus is. A line feed is Enter. */
    Page type(String text) {
        ask("type", Map.of("text", text));
        return this;
    }

    /** Presses keys by name, such as {@code Shift+Tab}. */
    Page press(String... keys) {
        ask("press", Map.of("keys", keys));
        return this;
    }

    /** Enters text through an input method, and presses the keys before the composition ends. */
    Page compose(String text, String... keys) {
        ask("compose", Map.of("text", text, "keys", keys));
        return this;
    }

    Page tabTo(String selector) {
        return pressUntilFocused("Tab", selector, TABS_MAX);
    }

    Page tabBackTo(String selector) {
        return pressUntilFocused("Shift+Tab", selector, TABS_MAX);
    }

    Page arrowUpTo(String selector) {
        return pressUntilFocused("ArrowUp", selector, ARROWS_MAX);
    }

    private Page pressUntilFocused(String key, String selector, int pressesMax) {
        ask("pressUntilFocused", Map.of("key", key, "selector", selector, "pressesMax", pressesMax));
        return this;
    }

    Page awaitFocus(String selector) {
        return await("document.activeElement.matches(\"" + selector + "\")");
    }

    /** Taps whatever is at this offset from an element's top left corner. */
    Page tapAt(String selector, int x, int y) {
        ask("tapAt", Map.of("selector", selector, "x", x, "y", y));
        return this;
    }

    /** Turns the mouse wheel over an element; negative is up. */
    Page wheel(String selector, int pixels) {
        ask("wheel", Map.of("selector", selector, "pixels", pixels));
        return this;
    }

    /** Clicks a field, and types over its text. */
    Page fill(String selector, String text) {
        ask("fill", Map.of("selector", selector, "text", text));
        return this;
    }

    /** Clicks an element, once it is visible and enabled. At phone width, taps it. */
    Page click(String selector) {
        ask("click", Map.of("selector", selector));
        return this;
    }

    /** The pause between the clicks is long enough for a request to end. */
    Page doubleClick(String selector) {
        ask("doubleClick", Map.of("selector", selector));
        return this;
    }

    /** By the formula of WCAG, which asks for 4.5. */
    void assertBadgesHaveContrast() {
        assertEquals("[]", evaluate("""
                [...document.querySelectorAll('.badge')].filter((badge) => {
                  const luminance = (colour) => colour.match(/[0-9.]+/g).slice(0, 3).map((part) => part / 255)
                    .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4))
                    .reduce((sum, part, index) => sum + part * [0.2126, 0.7152, 0.0722][index], 0.05);
                  const { color, backgroundColor } = getComputedStyle(badge);
                  return Math.abs(Math.log(luminance(color) / luminance(backgroundColor))) < Math.log(4.5);
                }).map((badge) => badge.className)""").toString());
    }

    Page offline(boolean offline) {
        ask("offline", Map.of("offline", offline));
        return this;
    }

    Page resize(int width, int height) {
        ask("resize", Map.of("width", width, "height", height));
        return this;
    }

    /** Closes every page of the browser. */
    static void closeAll(NodeJs nodeJs) {
        new Page(nodeJs).ask("closeAll", Map.of());
    }

    void picture(Path file, boolean full) {
        ask("picture", Map.of("path", file.toString(), "full", full));
    }

    /** Errors of its scripts, and what its policy has refused. */
    void assertNoProblems() {
        assertEquals("[]", ask("problems", Map.of()).toString());
    }

    private JsonNode ask(String action, Map<String, Object> arguments) {
        JsonNode answer = nodeJs.ask(number, action, arguments);
        if (answer.has("problem")) {
            String shown = action.equals("wait") ? text() : "";
            throw new AssertionError(
                    action + " " + arguments + ": " + answer.get("problem").asString() + shown);
        }
        return answer.path("value");
    }

    private String text() {
        JsonNode answer = nodeJs.ask(number, "evaluate", Map.of("expression", "document.body.innerText"));
        return "; the page shows: " + answer.path("value").asString();
    }

    /** Pictures of pages, which nobody but people look at. */
    static Path pictures() {
        return Path.of("target", "console").toAbsolutePath();
    }

    Page reload() {
        ask("reload", Map.of());
        return this;
    }
}
