package dev.skein.server.config.allow;

import dev.skein.core.Checks;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The value of {@code node.webhooks.allow}. An entry allows the URLs with its scheme, host and port whose path is its
 * path or lies below it. {@code *.example.com} stands for all subdomains, and {@code :*} for any port.
 *
 * <p>Hosts are compared by name and are not resolved. An empty list allows nothing.
 */
public final class AllowList {
    /** What an error message says an entry is. */
    public static final String EXPECTED = "a URL prefix without a query, such as https://example.com/hooks,"
            + " https://*.example.com or http://127.0.0.1:*";

    private static final Pattern ENTRY = Pattern.compile(
            "(?<scheme>[A-Za-z]+://)(?<subdomains>\\*\\.)?(?<host>[^/*?]+?)(?<ports>:\\*)?(?<path>/[^*?]*)?");

    private final List<Entry> entries;

    private AllowList(List<Entry> entries) {
        this.entries = entries;
    }

    /**
     * Parses the entries.
     *
     * @throws IllegalArgumentException if one of them fails {@link #isEntry}
     */
    public static AllowList of(List<String> entries) {
        return new AllowList(entries.stream().map(Entry::parse).toList());
    }

    public static boolean isEntry(String text) {
        try {
            Entry.parse(text);
            return true;
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    public boolean allows(Destination destination) {
        return entries.stream().anyMatch(entry -> entry.matches(destination));
    }

    private record Entry(Destination prefix, boolean subdomains, boolean anyPort) {
        static Entry parse(String text) {
            Matcher parts = ENTRY.matcher(text);
            Checks.check(parts.matches(), "node.webhooks.allow", text, EXPECTED);
            String path = parts.group("path") == null ? "" : parts.group("path");
            Destination prefix = Destination.parse(parts.group("scheme") + parts.group("host") + path);
            Entry entry = new Entry(prefix, parts.group("subdomains") != null, parts.group("ports") != null);
            Checks.check(!entry.anyPort || prefix.origin().writtenPort() < 0, "node.webhooks.allow", text, EXPECTED);
            return entry;
        }

        boolean matches(Destination url) {
            Origin asked = url.origin();
            Origin allowed = prefix.origin();
            return asked.scheme().equals(allowed.scheme())
                    && (subdomains
                            ? asked.host().endsWith("." + allowed.host())
                            : asked.host().equals(allowed.host()))
                    && (anyPort || asked.port() == allowed.port())
                    && isAtOrBelow(url.path(), prefix.path());
        }

        private static boolean isAtOrBelow(String path, String parent) {
            return path.equals(parent) || path.startsWith(parent.endsWith("/") ? parent : parent + "/");
        }
    }
}
