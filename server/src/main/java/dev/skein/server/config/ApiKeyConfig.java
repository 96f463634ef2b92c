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
public record ApiKeyConfig(String name, Secret key, List<Capability> allow, boolean clientPort) {}
