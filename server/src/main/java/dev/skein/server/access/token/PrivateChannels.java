package dev.skein.server.access.token;

/**
 * Channels that need a subscription token at the gateway: those whose name starts with {@code $}. Centrifugo puts that
 * sign before the namespace, so the gateway takes {@code $chat:club} as another spelling of {@code chat:$club}.
 */
public final class PrivateChannels {

    private static final String PREFIX = "$";

    private PrivateChannels() {}

    /** A channel that was named at the gateway, as the rest of the server spells it. */
    public static String normalize(String written) {
        int colon = written.startsWith(PREFIX) ? written.indexOf(':') : -1;
        return colon < 0 ? written : written.substring(1, colon + 1) + PREFIX + written.substring(colon + 1);
    }

    /** Takes either spelling. */
    public static boolean isPrivate(String written) {
        return written.startsWith(PREFIX) || written.startsWith(PREFIX, written.indexOf(':') + 1);
    }
}
