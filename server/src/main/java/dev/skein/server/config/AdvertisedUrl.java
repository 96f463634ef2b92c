package dev.skein.server.config;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where browsers reach a gateway. A scheme only supplies the default port: clients keep the one that they were given.
 *
 * @param address host:port
 * @param path empty, or a prefix such as {@code /realtime}
 */
public record AdvertisedUrl(String address, String path) {

    static final String EXPECTED = "host:port, or a URL such as https://example.com/realtime with no query";

    private static final int LENGTH_MAX = 290;
    private static final Pattern FORM = Pattern.compile(
            "(?:(?<scheme>https?)://)?(?<host>\\[[^/]+]|[^/:]+)(?<port>:\\d+)?(?<path>(?:/[\\w~-][\\w.~-]*)*)/?");

    /** Empty if the text is not valid. */
    static Optional<AdvertisedUrl> parse(String text) {
        Matcher url = FORM.matcher(text);
        if (text.length() > LENGTH_MAX || !url.matches()) {
            return Optional.empty();
        }
        String scheme = url.group("scheme");
        String defaultPort = scheme == null ? "" : scheme.equals("https") ? ":443" : ":80";
        String address = url.group("host") + Objects.requireNonNullElse(url.group("port"), defaultPort);
        return Optional.of(address)
                .filter(Address::isReachable)
                .map(valid -> new AdvertisedUrl(valid, url.group("path")));
    }
}
