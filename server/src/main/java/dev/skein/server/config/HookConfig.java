package dev.skein.server.config;

import dev.skein.core.ChannelPattern;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.server.config.allow.Origin;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An entry of {@code node.edge.hooks}: an HTTP endpoint that the gateway asks about one kind of client event.
 *
 * @param name its path in the configuration, for messages
 * @param scope channel patterns, or RPC method patterns; empty for the events of a connection
 * @param allow the capabilities of the clients that a connect hook admits
 * @param concurrency requests in flight
 * @param trust the certificate authorities of the endpoint; empty: those that Java trusts
 * @param statuses what the client is told when the response has one of these HTTP statuses
 */
public record HookConfig(
        String name,
        Event event,
        URI endpoint,
        List<String> scope,
        List<Capability> allow,
        Duration timeout,
        int concurrency,
        Optional<Path> trust,
        Format format,
        Map<Integer, StatusRefusal> statuses) {

    /** They describe one connection or its body, so they cannot be passed on. */
    private static final Set<String> RESERVED_HEADERS = Set.of(
            "accept-encoding",
            "connection",
            "content-encoding",
            "content-length",
            "content-type",
            "expect",
            "host",
            "keep-alive",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade");

    /** What the backend is asked about. */
    public enum Event {
        CONNECT,
        REFRESH,
        SUBSCRIBE,
        SUB_REFRESH,
        PUBLISH,
        RPC;

        /** As it is written in the configuration. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        public boolean concernsChannel() {
            return this == SUBSCRIBE || this == SUB_REFRESH || this == PUBLISH;
        }

        boolean concernsConnection() {
            return this == CONNECT || this == REFRESH;
        }
    }

    /**
     * What a request contains.
     *
     * @param httpHeaders the client's headers that are forwarded, in lower case
     * @param emulatedHeaders the same of the headers in the client's connect command
     * @param staticHeaders headers with fixed values, by their names in lower case
     * @param binaryEncoding whether payloads are sent in base64
     * @param includeConnectionMeta whether the connection's {@code meta} is sent
     * @param signingKey signs each request
     */
    public record Format(
            List<String> httpHeaders,
            List<String> emulatedHeaders,
            Map<String, Secret.Inline> staticHeaders,
            boolean binaryEncoding,
            boolean includeConnectionMeta,
            Optional<SigningKey> signingKey) {}

    /** An error for the client, or a disconnect if the code is one of a disconnect. */
    public record StatusRefusal(int code, String message, boolean temporary) {}

    /** Leaves out the endpoint, whose query may hold a secret. */
    @Override
    public String toString() {
        return name + " (" + event.word() + ")";
    }

    static boolean isEndpoint(String text) {
        try {
            URI url = new URI(text.strip());
            return Origin.of(url).filter(Origin::hasValidPort).isPresent()
                    && url.getRawUserInfo() == null
                    && url.getRawFragment() == null;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }

    static boolean isChannelPattern(String text) {
        try {
            ChannelPattern.parse(text);
            return true;
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    static boolean isHeaderName(String text) {
        return text.matches("[\\w-]{1,128}") && !RESERVED_HEADERS.contains(text.toLowerCase(Locale.ROOT));
    }

    static boolean isHeaderValue(String text) {
        return Secret.isSecret(text) && text.chars().allMatch(c -> c >= ' ' && c < 0x7f);
    }
}
