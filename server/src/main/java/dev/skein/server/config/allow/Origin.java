package dev.skein.server.config.allow;

import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The server that an HTTP URL names. Validation, the allow-list and the client all use this one reading of a URL.
 *
 * @param scheme {@code http} or {@code https}
 * @param host in lower case; an IPv6 address is in brackets
 * @param writtenPort -1 if the URL has none
 */
public record Origin(String scheme, String host, int writtenPort) {

    /** {@link URI} finds no host in a name with an underscore, which services of Docker Compose often have. */
    private static final Pattern WITH_UNDERSCORE = Pattern.compile("(?=.*_)(\\w[\\w.-]*)(?::(\\d{1,5}))?");

    /** Empty unless it is an HTTP URL with a host. Java verifies no certificate for a name with an underscore. */
    public static Optional<Origin> of(URI url) {
        String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
        if (url.getHost() != null && (scheme.equals("http") || scheme.equals("https"))) {
            return Optional.of(new Origin(scheme, url.getHost().toLowerCase(Locale.ROOT), url.getPort()));
        }
        Matcher parts = WITH_UNDERSCORE.matcher(String.valueOf(url.getRawAuthority()));
        if (!scheme.equals("http") || !parts.matches()) {
            return Optional.empty();
        }
        int port = parts.group(2) == null ? -1 : Integer.parseInt(parts.group(2));
        return Optional.of(new Origin(scheme, parts.group(1).toLowerCase(Locale.ROOT), port));
    }

    public boolean isHttps() {
        return scheme.equals("https");
    }

    public int port() {
        if (writtenPort >= 0) {
            return writtenPort;
        }
        return isHttps() ? 443 : 80;
    }

    public boolean hasValidPort() {
        return port() >= 1 && port() <= 65_535;
    }
}
