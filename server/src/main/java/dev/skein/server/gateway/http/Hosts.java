package dev.skein.server.gateway.http;

import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The host names under which the gateway responds. A page that points its own name at this port by DNS rebinding sends
 * no {@code Origin} with a GET, but it cannot choose {@code Host}. Immutable.
 */
public final class Hosts {
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d{1,3}){3}|\\[::1]");
    private static final Pattern DOT_AND_PORT = Pattern.compile("\\.?(:\\d*+)?$");

    private final boolean any;
    private final Origins listed;

    /**
     * @param patterns names in which {@code *} stands for any characters
     * @param any whether other names are allowed too, which is safe only with access control
     */
    public Hosts(List<String> patterns, boolean any) {
        this.any = any;
        listed = new Origins(patterns);
    }

    /** Checks a {@code Host} header. A request without one does not come from a browser. */
    public boolean allow(@Nullable String header) {
        return any || header == null || LOOPBACK.matcher(name(header)).matches() || listed.allow(name(header));
    }

    /** Whether the operator has listed the host of this {@code Origin} header. */
    public boolean listOrigin(String origin) {
        return listed.allow(name(origin.substring(origin.lastIndexOf('/') + 1)));
    }

    private static String name(String authority) {
        return DOT_AND_PORT.matcher(authority).replaceFirst("");
    }
}
