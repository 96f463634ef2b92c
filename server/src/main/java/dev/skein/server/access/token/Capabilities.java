package dev.skein.server.access.token;

import dev.skein.core.ChannelPattern;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.server.config.CapabilityRules;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What a credential allows. Whatever no capability names is denied. Immutable. */
public final class Capabilities {

    private final List<Entry> entries;

    private final List<Capability> list;
    private final String tenant;

    private Capabilities(List<Entry> entries, List<Capability> list) {
        this.list = List.copyOf(list);
        this.entries = List.copyOf(entries);
        this.tenant = CapabilityRules.tenantOf(list);
    }

    /**
     * Reads capabilities that were checked when they were made.
     *
     * @throws IllegalArgumentException when a pattern is none
     */
    public static Capabilities of(List<Capability> capabilities) {
        List<Entry> entries = new ArrayList<>();
        for (Capability each : capabilities) {
            int mask = 0;
            for (Permission permission : each.getPermissionsList()) {
                mask |= bit(permission);
            }
            entries.add(new Entry(ChannelPattern.parse(each.getChannels()), mask));
        }
        return new Capabilities(entries, capabilities);
    }

    /** Everything. */
    public static Capabilities all() {
        return of(CapabilityRules.EVERYTHING);
    }

    /** As they were given. */
    List<Capability> list() {
        return list;
    }

    /** The permissions on a channel, written with its namespace, as bits of {@link #bit}. */
    public int on(String fullName) {
        int mask = 0;
        for (Entry entry : entries) {
            mask |= entry.channels.covers(fullName) ? entry.permissions : 0;
        }
        return mask;
    }

    /** Whether one capability grants a permission on every channel of a pattern. */
    public boolean hasOnAll(Permission permission, ChannelPattern channels) {
        return entries.stream()
                .anyMatch(entry -> (entry.permissions & bit(permission)) != 0 && entry.channels.covers(channels));
    }

    /** Whether the whole cluster may be operated. */
    public boolean mayOperate() {
        return has(Permission.PERMISSION_ADMIN);
    }

    /** Whether the permission is granted at all: on {@code *} if it concerns the cluster, else on any channel. */
    public boolean has(Permission permission) {
        boolean clusterWide = CapabilityRules.isClusterWide(permission);
        return entries.stream()
                .anyMatch(entry ->
                        (entry.permissions & bit(permission)) != 0 && (!clusterWide || entry.channels.isEvery()));
    }

    /** Whether anything is allowed in a namespace. */
    public boolean reach(String namespace) {
        return entries.stream().anyMatch(entry -> entry.channels.reaches(namespace));
    }

    /** The namespace that all capabilities are in; empty if there is no such one. */
    public String tenant() {
        return tenant;
    }

    /** The namespaces that the capabilities name. The pattern {@code *} names none. */
    public Stream<String> named() {
        return entries.stream()
                .map(entry -> entry.channels.namespace())
                .filter(name -> !name.isEmpty())
                .distinct();
    }

    public static int bit(Permission permission) {
        return permission == Permission.UNRECOGNIZED || permission == Permission.PERMISSION_UNSPECIFIED
                ? 0
                : 1 << permission.getNumber();
    }

    private record Entry(ChannelPattern channels, int permissions) {}
}
