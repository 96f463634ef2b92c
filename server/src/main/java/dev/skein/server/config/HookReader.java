package dev.skein.server.config;

import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.config.HookConfig.Format;
import dev.skein.server.config.HookConfig.StatusRefusal;
import java.net.URI;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads {@code node.edge.hooks}. */
final class HookReader {
    private static final int ENTRIES_MAX = 32;

    private HookReader() {}

    /** @param controlled whether {@code node.access} is set */
    static List<HookConfig> readAll(Section edge, boolean controlled) {
        List<Section> entries = AccessReader.entries(edge, Options.HOOKS);
        List<HookConfig> hooks = new ArrayList<>();
        Set<Event> seen = EnumSet.noneOf(Event.class);
        for (Section entry : entries) {
            HookConfig hook = read(entry, hooks.size());
            hooks.add(hook);
            // A missing or wrong event has been reported, and what stands in for it says nothing.
            if (entry.find(Options.HOOK_EVENT).isPresent() && hook.event().concernsConnection()) {
                if (!seen.add(hook.event())) {
                    entry.refuse(Options.HOOK_EVENT, hook.event().word(), "at most one hook for this event");
                } else if (!controlled) {
                    entry.refuse(
                            Options.HOOK_EVENT, hook.event().word(), "only with node.access; access: {} is enough");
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
                allow ? AccessReader.clientCapabilities(section, Options.HOOK_ALLOW) : List.of(),
                section.get(Options.HOOK_TIMEOUT),
                section.integer(Options.HOOK_CONCURRENCY),
                section.find(Options.HOOK_TRUST),
                new Format(
                        headers(section, Options.HOOK_HEADERS),
                        headers(section, Options.HOOK_EMULATED),
                        staticHeaders(section, index),
                        section.get(Options.HOOK_BINARY),
                        section.get(Options.HOOK_META),
                        signingKey(section, index)),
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
        section.print(Options.HOOK_ENDPOINT, YamlText.quote(url));
        return URI.create(url);
    }

    private static List<String> scope(Section section, Option<String> option) {
        List<String> patterns = section.has(option) ? list(section, option) : List.of("*");
        if (patterns.isEmpty() && section.isEmptyList(option)) {
            section.refuse(option, "an empty list", "at least one pattern; without this key, the hook gets all");
        }
        section.print(option, YamlText.quoteAll(patterns));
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
        section.print(option, YamlText.quoteAll(texts));
        return List.copyOf(texts);
    }

    private static Optional<SigningKey> signingKey(Section hook, int index) {
        Optional<String> secret = hook.secret(Options.HOOK_SECRET, text -> SigningKey.isSecret(text.strip()));
        secret.ifPresent(_ -> hook.print(Options.HOOK_SECRET, "\"${SKEIN_HOOKS_" + index + "_SECRET}\""));
        return secret.map(String::strip).map(SigningKey::parse);
    }

    private static Map<String, Secret.Inline> staticHeaders(Section hook, int index) {
        Map<String, Secret.Inline> headers = new LinkedHashMap<>();
        for (Section entry : AccessReader.entries(hook, Options.HOOK_STATIC_HEADERS)) {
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
        for (Section entry : AccessReader.entries(hook, Options.HOOK_STATUSES)) {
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
}
