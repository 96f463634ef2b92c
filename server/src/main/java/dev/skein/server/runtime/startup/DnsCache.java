package dev.skein.server.runtime.startup;

import java.security.Security;

/**
 * Shortens the time for which the process caches DNS responses. A node that restarts in a container keeps its name and
 * gets another address. With the JVM's and gRPC's defaults, the others would call the old one for up to a minute.
 */
public final class DnsCache {

    /** gRPC reads the system property, and the JVM the security property of the same name. */
    private static final String TTL = "networkaddress.cache.ttl";

    private static final String NEGATIVE_TTL = "networkaddress.cache.negative.ttl";
    private static final String SECONDS = "1";

    private DnsCache() {}

    /** Call it before the first lookup. System properties of these names override the defaults. */
    public static void shorten() {
        System.setProperty(TTL, System.getProperty(TTL, SECONDS));
        Security.setProperty(TTL, System.getProperty(TTL));
        Security.setProperty(NEGATIVE_TTL, System.getProperty(NEGATIVE_TTL, SECONDS));
    }
}
