package dev.skein.server.config;

import dev.skein.core.ChannelPattern;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.server.config.allow.Origin;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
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

    private static final int ENTRIES_MAX = 32;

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
     */
    public record Format(
            List<String> httpHeaders,
            List<String> emulatedHeaders,
            Map<String, Secret.Inline> staticHeaders,
            boolean binaryEncoding,
            boolean includeConnectionMeta) {}

    /** An error for the client, or a disconnect if the code is one of a disconnect. */
    public record StatusRefusal(int code, String message, boolean temporary) {}

    /** Leaves out the endpoint, whose query may hold a secret. */
    @Override
    public String toString() {
        return name + " (" + event.word() + ")";
    }

    /** @param controlled whether {@code node.access} is set */
    static List<HookConfig> readAll(Section edge, boolean controlled) {
        List<Section> entries = AccessConfig.entries(edge, Options.HOOKS);
        List<HookConfig> hooks = new ArrayList<>();
        Set<Event> seen = EnumSet.noneOf(Event.class);
        for (Section entry : entries) {
            HookConfig hook = read(entry, hooks.size());
            hooks.add(hook);
            // A missing or wrong event has been reported, and what stands in for it says nothing.
            if (entry.find(Options.HOOK_EVENT).isPresent() && hook.event.concernsConnection()) {
                if (!seen.add(hook.event)) {
                    entry.refuse(Options.HOOK_EVENT, hook.event.word(), "at most one hook for this event");
                } else if (!controlled) {
                    entry.refuse(Options.HOOK_EVENT, hook.event.word(), "only with node.access; access: {} is enough");
                }
            }
        }
        return List.copyOf(hooks);
    }

    private static HookConfig read(Section section, int index) {
        Event event = section.get(Options.HOOK_EVENT);
        boolean channels = applies(section, Options.HOOK_CHANNELS, event.concernsChannel(), "a channel's events");
        boolean methods = applies(section, Options.HOOK_METHODS, event == Event.RPC, "the event rpc");
        boolean allow = applies(section, Options.HOOK_ALLOW, event == Event.CONNECT, "the event connect");
        return new HookConfig(
                section.name(),
                event,
                endpoint(section),
                channels || methods
                        ? scope(section, channels ? Options.HOOK_CHANNELS : Options.HOOK_METHODS)
                        : List.of(),
                allow ? AccessConfig.clientCapabilities(section, Options.HOOK_ALLOW) : List.of(),
                section.get(Options.HOOK_TIMEOUT),
                section.integer(Options.HOOK_CONCURRENCY),
                section.find(Options.HOOK_TRUST),
                new Format(
                        headers(section, Options.HOOK_HEADERS),
                        headers(section, Options.HOOK_EMULATED),
                        staticHeaders(section, index),
                        section.get(Options.HOOK_BINARY),
                        section.get(Options.HOOK_META)),
                statuses(section));
    }

    private static boolean applies(Section section, Option<?> option, boolean applies, String where) {
        if (section.has(option) && !applies) {
            section.refuse(option, "present", "only for " + where);
        }
        return applies;
    }

    /** The URL is never shown in a message, because a wrong one may hold a password. */
    private static URI endpoint(Section section) {
        if (!section.has(Options.HOOK_ENDPOINT)) {
            section.refuse(Options.HOOK_ENDPOINT, "missing", Options.HOOK_ENDPOINT.type.expected());
        }
        String url = section.secret(Options.HOOK_ENDPOINT, HookConfig::isEndpoint)
                .orElse("")
                .strip();
        section.print(Options.HOOK_ENDPOINT, ConfigPrinter.quote(url));
        return URI.create(url);
    }

    private static List<String> scope(Section section, Option<String> option) {
        List<String> patterns = section.has(option) ? list(section, option) : List.of("*");
        if (patterns.isEmpty() && section.isEmptyList(option)) {
            section.refuse(option, "an empty list", "at least one pattern; without this key, the hook gets all");
        }
        section.print(option, ConfigPrinter.quoteAll(patterns));
        return patterns;
    }

    private static List<String> headers(Section section, Option<String> option) {
        return list(section, option).stream()
                .map(header -> header.toLowerCase(Locale.ROOT))
                .toList();
    }

    /** One text or a list of them. */
    private static List<String> list(Section section, Option<String> option) {
        List<String> texts =
                section.isText(option) ? section.find(option).stream().toList() : section.texts(option);
        if (texts.size() > ENTRIES_MAX) {
            section.refuse(option, texts.size() + " entries", "at most " + ENTRIES_MAX);
        }
        section.print(option, ConfigPrinter.quoteAll(texts));
        return List.copyOf(texts);
    }

    private static Map<String, Secret.Inline> staticHeaders(Section hook, int index) {
        Map<String, Secret.Inline> headers = new LinkedHashMap<>();
        for (Section entry : AccessConfig.entries(hook, Options.HOOK_STATIC_HEADERS)) {
            String name = entry.get(Options.HOOK_HEADER_NAME).toLowerCase(Locale.ROOT);
            if (!entry.has(Options.HOOK_HEADER_VALUE)) {
                entry.refuse(Options.HOOK_HEADER_VALUE, "missing", Options.HOOK_HEADER_VALUE.type.expected());
            }
            String value = entry.secret(Options.HOOK_HEADER_VALUE, HookConfig::isHeaderValue)
                    .orElse("");
            String variable = ("SKEIN_HOOKS_" + index + "_" + name).replaceAll("\\W", "_");
            entry.print(Options.HOOK_HEADER_VALUE, "\"${" + variable.toUpperCase(Locale.ROOT) + "}\"");
            if (headers.put(name, new Secret.Inline(value)) != null && !name.isEmpty()) {
                entry.refuse(Options.HOOK_HEADER_NAME, name, "a name that no other entry has");
            }
        }
        return Map.copyOf(headers);
    }

    private static Map<Integer, StatusRefusal> statuses(Section hook) {
        Map<Integer, StatusRefusal> statuses = new LinkedHashMap<>();
        for (Section entry : AccessConfig.entries(hook, Options.HOOK_STATUSES)) {
            int status = entry.integer(Options.HOOK_STATUS);
            StatusRefusal refusal = new StatusRefusal(
                    entry.integer(Options.HOOK_STATUS_CODE),
                    entry.get(Options.HOOK_STATUS_MESSAGE),
                    entry.get(Options.HOOK_STATUS_TEMPORARY));
            if (statuses.put(status, refusal) != null) {
                entry.refuse(Options.HOOK_STATUS, status, "a status that no other entry has");
            }
        }
        return Map.copyOf(statuses);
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
        return AccessConfig.isSecret(text) && text.chars().allMatch(c -> c >= ' ' && c < 0x7f);
    }
}
