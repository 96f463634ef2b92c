package dev.skein.replication.control;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.ControlStateOrBuilder;
import dev.skein.proto.replication.v1.StoredKey;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Ends an API key's rights with their namespace. Each capability is bound to the first namespace of its name that exists
 * together with the key, and applies in that one and in restores of it. Immutable.
 *
 * @param origins of the present namespaces, by name
 */
public record KeyBindings(Map<String, Long> origins) {

    /** The origin of no namespace. */
    private static final long GONE = -1;

    public static KeyBindings of(ControlStateOrBuilder state) {
        return new KeyBindings(state.getNamespacesList().stream()
                .collect(Collectors.toUnmodifiableMap(each -> each.getSpec().getName(), KeyBindings::origin)));
    }

    /** The key as it was created, without the capabilities whose namespace another one has replaced. */
    public ApiKey inForce(ApiKey key) {
        ApiKey.Builder remaining = key.toBuilder().clearCapabilities();
        for (Capability capability : key.getCapabilitiesList()) {
            if (applies(capability)) {
                remaining.addCapabilities(capability.toBuilder().clearNamespaceOrigin());
            }
        }
        return remaining.build();
    }

    /**
     * Gives each namespace its origin, and binds the capabilities that can be. Changes nothing below level 9.
     *
     * @param upgrading whether the keys are from below that level. A capability without a namespace then ends, because
     *     nothing shows whether its namespace is still to come or was deleted
     */
    static void bindAll(ControlState.Builder next, boolean upgrading) {
        if (FeatureGate.level(next) < FeatureLevel.SAFE_DEFAULTS) {
            return;
        }
        for (Namespace.Builder namespace : next.getNamespacesBuilderList()) {
            if (namespace.getAccess().getOrigin() == 0) {
                namespace.getAccessBuilder().setOrigin(namespace.getEpoch());
            }
        }
        KeyBindings present = of(next);
        for (int i = 0; i < next.getKeysCount(); i++) {
            if (upgrading
                    || next.getKeys(i).getKey().getCapabilitiesList().stream().anyMatch(present::awaitsBinding)) {
                next.setKeys(i, present.bound(next.getKeys(i), upgrading ? GONE : 0));
            }
        }
    }

    /** While no namespace has the name, a capability opens nothing, and its holder is told that the name is unknown. */
    private boolean applies(Capability capability) {
        long bound = capability.getNamespaceOrigin();
        return bound == 0 || bound == origins.getOrDefault(namespaceOf(capability), bound);
    }

    private boolean awaitsBinding(Capability capability) {
        return capability.getNamespaceOrigin() == 0 && origins.containsKey(namespaceOf(capability));
    }

    private StoredKey.Builder bound(StoredKey stored, long withoutNamespace) {
        StoredKey.Builder key = stored.toBuilder();
        for (Capability.Builder capability : key.getKeyBuilder().getCapabilitiesBuilderList()) {
            String namespace = namespaceOf(capability.build());
            if (capability.getNamespaceOrigin() == 0 && !namespace.isEmpty()) {
                capability.setNamespaceOrigin(origins.getOrDefault(namespace, withoutNamespace));
            }
        }
        return key;
    }

    /** Empty for the pattern of every channel. */
    private static String namespaceOf(Capability capability) {
        return capability
                .getChannels()
                .substring(0, Math.max(0, capability.getChannels().indexOf(':')));
    }

    private static long origin(Namespace namespace) {
        long origin = namespace.getAccess().getOrigin();
        return origin == 0 ? namespace.getEpoch() : origin;
    }
}
