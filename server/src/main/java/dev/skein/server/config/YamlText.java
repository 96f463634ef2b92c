package dev.skein.server.config;

import dev.skein.core.text.Printable;
import java.nio.file.Path;
import java.util.Collection;
import java.util.stream.Collectors;

/** Writes values as YAML that reads back unchanged. */
final class YamlText {
    private YamlText() {}

    static String file(Path path) {
        return yamlString(path.toString().replace("$", "$$"));
    }

    static String quoteAll(Collection<String> texts) {
        return texts.stream().map(YamlText::quote).collect(Collectors.joining(", ", "[", "]"));
    }

    /** Quoted, because YAML reads some words and numbers as something else. */
    static String quote(String text) {
        return yamlString(text.replace("${", "$${"));
    }

    private static String yamlString(String text) {
        return "\"" + Printable.escape(text.replace("\\", "\\\\").replace("\"", "\\\"")) + "\"";
    }
}
