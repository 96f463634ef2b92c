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

    static ApiKeyConfig read(int index, Section section) {
        boolean inline = section.has(Options.API_KEY);
        if (inline == section.has(Options.API_KEY_FILE)) {
            section.problems().add(section.name(), inline ? "key and keyFile" : "no key", "either key or keyFile");
        }
        String name = section.get(Options.API_KEY_NAME, "api-" + (index + 1));
        return new ApiKeyConfig(
                name,
                AccessConfig.secret(section, Options.API_KEY, Options.API_KEY_FILE, name)
                        .orElse(new Secret.Inline("")),
                CapabilityRules.read(section, Options.KEY_ALLOW, CapabilityRules.SERVER_API),
                section.get(Options.KEY_CLIENT_PORT));
    }
}
