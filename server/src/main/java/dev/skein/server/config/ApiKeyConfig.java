package dev.skein.server.config;

import dev.skein.proto.admin.v1.Capability;
import java.util.List;

/**
 * An API key that the operator chose: an entry of {@code node.access.apiKeys}.
 *
 * @param name identifies it in messages
 * @param key what callers send
 * @param allow its capabilities
 * @param clientPort whether every service of the client port accepts it, and not only the server API
 */
public record ApiKeyConfig(String name, Secret key, List<Capability> allow, boolean clientPort) {

    static ApiKeyConfig read(String path, int index, Section section) {
        if (section.has("key") == section.has("keyFile")) {
            section.problems().add(path, section.has("key") ? "key and keyFile" : "no key", "either key or keyFile");
        }
        ApiKeyConfig key = new ApiKeyConfig(
                section.optionalText("name", text -> text.matches("[\\w.-]{1,64}"), "1 to 64 letters, digits and ._-")
                        .orElse("api-" + (index + 1)),
                AccessConfig.secret(section, "key").orElse(new Secret.Inline("")),
                section.has("allow") ? CapabilityRules.read(section) : CapabilityRules.EVERYTHING,
                section.flag("clientPort", false));
        section.refuseUnknownKeys();
        return key;
    }
}
