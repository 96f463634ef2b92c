package dev.skein.server.config;

import dev.skein.core.Checks;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Expands environment variables in one value, after the YAML is parsed. A variable's content is never parsed or
 * expanded again.
 */
final class Variables {

    private static final Pattern REFERENCE = Pattern.compile("([A-Za-z_]\\w*)(?:(:?[-?])(.*))?", Pattern.DOTALL);
    private static final Pattern BARE = Pattern.compile("\\$([A-Za-z_]\\w*)");

    /** Command substitution, wildcards, Windows variables, systemd specifiers, templates and URLs. */
    private static final Pattern FOREIGN =
            Pattern.compile("\\$\\(|[`*]|%[A-Za-z_]\\w+%|%[A-Za-z](?![A-Za-z0-9])|\\{\\{|^[A-Za-z]\\w+://");

    private static final int DEPTH_MAX = 8;

    private final Map<String, String> environment;

    Variables(Map<String, String> environment) {
        this.environment = environment;
    }

    /**
     * Expands {@code ${NAME}}, {@code ${NAME:-default}}, {@code ${NAME-default}} and {@code ${NAME:?message}}.
     *
     * @throws IllegalArgumentException with a message that starts with the key
     */
    String expand(String key, String text) {
        return expand(key, text, false, 0);
    }

    /** Like {@link #expand}, and also {@code $NAME} and a leading {@code ~}. Other shell syntax is refused. */
    String expandPath(String key, String text) {
        Matcher foreign = FOREIGN.matcher(text);
        if (foreign.find()) {
            throw refuse(key, text, "a plain path, ~/ or ${NAME}; " + foreign.group() + " is not expanded");
        }
        String path = expand(key, text, true, 0).strip();
        if (path.equals("~") || path.startsWith("~/")) {
            return required(key, "HOME") + path.substring(1);
        }
        if (path.startsWith("~")) {
            throw refuse(key, text, "a plain path, ~/ or ${NAME}; ~user is not expanded");
        }
        return path;
    }

    private String expand(String key, String text, boolean path, int depth) {
        StringBuilder out = new StringBuilder();
        Matcher bare = BARE.matcher(text);
        int at = 0;
        while (at < text.length()) {
            if (text.startsWith(path ? "$$" : "$${", at)) {
                out.append(path ? "$" : "${");
                at += path ? 2 : 3;
            } else if (text.startsWith("${", at)) {
                int end = closingBrace(key, text, at);
                out.append(resolve(key, text.substring(at + 2, end), path, depth));
                at = end + 1;
            } else if (path && bare.region(at, text.length()).lookingAt()) {
                out.append(required(key, bare.group(1)));
                at = bare.end();
            } else {
                out.append(text.charAt(at++));
            }
        }
        return out.toString();
    }

    private String resolve(String key, String inside, boolean path, int depth) {
        Matcher reference = REFERENCE.matcher(inside);
        if (!reference.matches() || depth >= DEPTH_MAX) {
            throw malformed(key);
        }
        String operator = reference.group(2);
        if (operator == null || operator.endsWith("?")) {
            return required(key, reference.group(1));
        }
        String value = environment.get(reference.group(1));
        return value == null || (value.isEmpty() && operator.equals(":-"))
                ? expand(key, reference.group(3), path, depth + 1)
                : value;
    }

    /** An empty variable is refused too: it would turn {@code ${DIR}/data} into {@code /data}. */
    private String required(String key, String name) {
        String value = environment.get(name);
        if (value == null || value.isBlank()) {
            throw refuse(
                    key,
                    "the environment variable " + name + " is " + (value == null ? "not set" : "empty"),
                    "a value for it, or a default as in ${" + name + ":-default}");
        }
        return value;
    }

    private static int closingBrace(String key, String text, int start) {
        int open = 0;
        for (int at = start + 1; at < text.length(); at++) {
            if (text.charAt(at) == '{') {
                open++;
            } else if (text.charAt(at) == '}' && --open == 0) {
                return at;
            }
        }
        throw malformed(key);
    }

    private static IllegalArgumentException malformed(String key) {
        return refuse(key, "a malformed variable", "${NAME} or ${NAME:-default}; write $${ for a literal ${");
    }

    private static IllegalArgumentException refuse(String key, String value, String expected) {
        return new IllegalArgumentException(Checks.text(key, value, expected));
    }
}
