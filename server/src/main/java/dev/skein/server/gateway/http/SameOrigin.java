package dev.skein.server.gateway.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognises requests from pages that this port served itself, also through a reverse proxy that terminates TLS or
 * rewrites {@code Host}. A page of another origin cannot forge the headers used here: browsers set {@code Host} and
 * {@code Sec-Fetch-Site} themselves, and send the forwarding headers only after a preflight request, which is refused.
 */
public final class SameOrigin {
    private static final Pattern ORIGIN = Pattern.compile("(https?)://([^/]+)");
    private static final Pattern LOOPBACK =
            Pattern.compile("https?://(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?", Pattern.CASE_INSENSITIVE);
    private static final Pattern FORWARDED_HOST =
            Pattern.compile("(?:^|;)\\s*host=\"?([^\";]+)", Pattern.CASE_INSENSITIVE);

    private SameOrigin() {}

    /**
     * Whether the request's {@code Origin} is the address at which the browser reached this port.
     *
     * @param encrypted whether the port itself uses TLS, in which case none of its pages has an http origin
     */
    public static boolean matches(HttpHeaders headers, boolean encrypted) {
        Matcher origin = ORIGIN.matcher(headers.get(HttpHeaderNames.ORIGIN, "").toLowerCase(Locale.ROOT));
        if (!origin.matches()) {
            return false;
        }
        if ("same-origin".equals(headers.get("Sec-Fetch-Site"))) {
            return true;
        }
        boolean https = origin.group(1).equals("https");
        if (!https && (encrypted || first(headers, "X-Forwarded-Proto").equalsIgnoreCase("https"))) {
            return false;
        }
        String authority = origin.group(2);
        String withPort = authority + (https ? ":443" : ":80");
        return hosts(headers).anyMatch(host -> host.equalsIgnoreCase(authority) || host.equalsIgnoreCase(withPort));
    }

    /** Whether the {@code Origin} is a loopback address, which DNS rebinding cannot produce. */
    public static boolean isLoopback(HttpHeaders headers) {
        return LOOPBACK.matcher(headers.get(HttpHeaderNames.ORIGIN, "")).matches();
    }

    private static Stream<String> hosts(HttpHeaders headers) {
        String host = headers.get(HttpHeaderNames.HOST, "");
        String forwarded = first(headers, "X-Forwarded-Host");
        String port = ":" + first(headers, "X-Forwarded-Port");
        Matcher standard = FORWARDED_HOST.matcher(first(headers, "Forwarded"));
        return Stream.of(host, host + port, forwarded, forwarded + port, standard.find() ? standard.group(1) : "");
    }

    /** Each proxy appends to the list, so the first value is what the browser sent. */
    private static String first(HttpHeaders headers, String name) {
        String list = headers.get(name, "");
        int comma = list.indexOf(',');
        return (comma < 0 ? list : list.substring(0, comma)).strip();
    }
}
