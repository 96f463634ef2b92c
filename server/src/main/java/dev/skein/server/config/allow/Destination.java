package dev.skein.server.config.allow;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A webhook's URL. A URL that an HTTP server could resolve to another path than the one it shows is refused. */
public final class Destination {
    private static final int LENGTH_MAX = 2_048;
    /** Dot segments, also with parameters, and the encodings of '.', '/', '\', '%' and control characters. */
    private static final Pattern AMBIGUOUS_PATH =
            Pattern.compile("/\\.{1,2}(/|;|%3b|$)|%(2e|2f|5c|25|[01][0-9a-f])", Pattern.CASE_INSENSITIVE);

    private final URI uri;
    private final Origin origin;

    private Destination(URI uri, Origin origin) {
        this.uri = uri;
        this.origin = origin;
    }

    /**
     * Parses a URL.
     *
     * @throws IllegalArgumentException with {@code webhook.url: value (expected: ...)}
     */
    public static Destination parse(String url) {
        check(url.length() <= LENGTH_MAX, url, "at most " + LENGTH_MAX + " characters");
        URI uri = toUri(url);
        Origin origin = uri == null ? null : Origin.of(uri).orElse(null);
        if (uri == null || origin == null) {
            throw refusal(url, "an http or https URL in ASCII, such as https://example.com/hooks");
        }
        check(uri.getRawUserInfo() == null, url, "no user or password; the receiver verifies the signature");
        check(uri.getRawFragment() == null, url, "no fragment");
        check(origin.hasValidPort(), url, "a port from 1 to 65535");
        check(
                !AMBIGUOUS_PATH.matcher(uri.getRawPath()).find(),
                url,
                "a path without '.' or '..' segments, and without an encoded '.', '/', '\\', '%' or control character");
        return new Destination(uri, origin);
    }

    public URI uri() {
        return uri;
    }

    Origin origin() {
        return origin;
    }

    String path() {
        return uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
    }

    /** The URL without its query, which may hold a credential. */
    @Override
    public String toString() {
        return origin.scheme() + "://" + uri.getRawAuthority() + uri.getRawPath();
    }

    private static @Nullable URI toUri(String url) {
        try {
            return url.chars().allMatch(c -> c < 0x80) ? new URI(url) : null;
        } catch (URISyntaxException invalid) {
            return null;
        }
    }

    private static void check(boolean holds, String url, String expected) {
        if (!holds) {
            throw refusal(url, expected);
        }
    }

    private static IllegalArgumentException refusal(String url, String expected) {
        String start = url.substring(0, Math.min(url.length(), LENGTH_MAX));
        String withoutCredentials = start.replaceFirst("(?s)//.*@", "//***@").replaceFirst("(?s)\\?.*", "?***");
        return new IllegalArgumentException(
                Checks.text("webhook.url", Printable.excerpt(withoutCredentials), expected));
    }
}
