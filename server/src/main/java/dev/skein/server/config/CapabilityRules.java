package dev.skein.server.config;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.replication.control.AccessRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Capabilities written as {@code PERMISSION,...=PATTERN}, the form of {@code skein keys create --allow}. */
public final class CapabilityRules {

    static final String EXPECTED = "PERMISSION,...=PATTERN in quotes, such as \"subscribe,history=chat:*\";"
            + " the permissions are publish, subscribe, history, presence and admin";

    /** Every permission on every channel. */
    public static final List<Capability> EVERYTHING =
            List.of(parse("allow", "publish,subscribe,history,presence,admin=*"));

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
        String problem = AccessRules.problem(
                ApiKey.newBuilder().addCapabilities(capability).build());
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

    /** Reads one rule or a list of rules. */
    static List<Capability> read(Section section, Option<String> option, List<Capability> byDefault) {
        List<String> rules =
                section.isText(option) ? section.find(option).stream().toList() : section.texts(option);
        if (rules.size() > Limits.CAPABILITIES_MAX) {
            section.refuse(option, rules.size() + " rules", "at most " + Limits.CAPABILITIES_MAX);
            return List.of();
        }
        List<Capability> capabilities = new ArrayList<>(section.has(option) ? List.of() : byDefault);
        rules.forEach(rule -> section.problems()
                .attempt(() -> parse(section.name(option), rule))
                .ifPresent(capabilities::add));
        section.print(
                option,
                ConfigPrinter.quoteAll(
                        capabilities.stream().map(CapabilityRules::format).toList()));
        return List.copyOf(capabilities);
    }
}
