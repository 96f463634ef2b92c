package dev.skein.server.config;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.replication.control.AccessRules;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Capabilities written as {@code PERMISSION,...=PATTERN}, the form of {@code skein keys create --allow}. */
public final class CapabilityRules {

    /** All permissions as people write them. */
    public static final String WORDS =
            "publish, subscribe, history, presence, delete, import, admin, delete_namespace, backup, restore, recover and audit";

    static final String EXPECTED =
            "PERMISSION,...=PATTERN in quotes, such as \"subscribe,history=chat:*\";" + " the permissions are " + WORDS;

    /** Every permission on every channel. */
    public static final List<Capability> EVERYTHING = List.of(parse("allow", WORDS.replace(" and ", ",") + "=*"));

    /** What a configured API key may do by default: all that the server API offers. */
    static final List<Capability> SERVER_API =
            List.of(parse("allow", "publish,subscribe,history,presence,delete,admin=*"));

    private CapabilityRules() {}

    /**
     * Parses one rule.
     *
     * @throws IllegalArgumentException with a message that starts with {@code name}
     */
    public static Capability parse(String name, String rule) {
        int equals = rule.indexOf('=');
        Capability.Builder capability =
                Capability.newBuilder().setChannels(rule.substring(equals + 1).strip());
        for (String word : rule.substring(0, Math.max(0, equals)).split(",", -1)) {
            Permission permission = permission(word.strip().toLowerCase(Locale.ROOT))
                    .orElseThrow(
                            () -> new IllegalArgumentException(Checks.text(name, Printable.excerpt(rule), EXPECTED)));
            if (!capability.getPermissionsList().contains(permission)) {
                capability.addPermissions(permission);
            }
        }
        String problem = problem(ApiKey.newBuilder().addCapabilities(capability).build());
        if (problem != null) {
            throw new IllegalArgumentException(name + ", " + problem);
        }
        return capability.build();
    }

    /** The inverse of {@link #parse}. */
    public static String format(Capability capability) {
        return capability.getPermissionsList().stream()
                        .map(CapabilityRules::word)
                        .collect(Collectors.joining(",")) + "=" + capability.getChannels();
    }

    /** Whether a permission concerns no single channel. It goes with the pattern {@code *}, or with a whole tenant. */
    public static boolean isClusterWide(Permission permission) {
        return switch (permission) {
            case PERMISSION_PUBLISH,
                    PERMISSION_SUBSCRIBE,
                    PERMISSION_HISTORY,
                    PERMISSION_PRESENCE,
                    PERMISSION_DELETE,
                    PERMISSION_IMPORT -> false;
            default -> true;
        };
    }

    /** Whether it is a permission that an admin can neither use nor grant. */
    public static boolean isSeparateFromAdmin(Permission permission) {
        return permission == Permission.PERMISSION_DELETE
                || permission == Permission.PERMISSION_IMPORT
                || (isClusterWide(permission) && permission != Permission.PERMISSION_ADMIN);
    }

    /** What is wrong with the part of a key that a user chooses, or null. */
    public static @Nullable String problem(ApiKey key) {
        String problem = AccessRules.problem(key);
        if (problem != null) {
            return problem;
        }
        for (Capability capability : key.getCapabilitiesList()) {
            boolean managesTenant = AccessRules.managesTenant(capability);
            if (managesTenant && tenantOf(key.getCapabilitiesList()).isEmpty()) {
                return Checks.text(
                        "capabilities", "of several namespaces", "those of one, beside " + format(capability));
            }
            for (Permission permission : capability.getPermissionsList()) {
                boolean forTenants =
                        permission == Permission.PERMISSION_ADMIN || permission == Permission.PERMISSION_AUDIT;
                if (isClusterWide(permission)
                        && !capability.getChannels().equals("*")
                        && !(forTenants && managesTenant)) {
                    return Checks.text(
                            "channels",
                            capability.getChannels(),
                            forTenants
                                    ? "* or NAMESPACE:* with the permission " + word(permission)
                                    : "* with the permission " + word(permission)
                                            + ", which concerns the whole cluster");
                }
            }
        }
        return null;
    }

    /** The namespace that all the capabilities are in; empty if there is no such one. */
    public static String tenantOf(List<Capability> capabilities) {
        List<String> named = capabilities.stream()
                .map(Capability::getChannels)
                .map(channels -> channels.substring(0, Math.max(0, channels.indexOf(':'))))
                .distinct()
                .toList();
        return named.size() == 1 ? named.getFirst() : "";
    }

    /** A permission as people write it. */
    public static String word(Permission permission) {
        return permission.name().substring("PERMISSION_".length()).toLowerCase(Locale.ROOT);
    }

    /** The inverse of {@link #word}. */
    public static Optional<Permission> permission(String word) {
        for (Permission each : Permission.values()) {
            if (each != Permission.UNRECOGNIZED
                    && each != Permission.PERMISSION_UNSPECIFIED
                    && word(each).equals(word)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }
}
