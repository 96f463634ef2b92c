package dev.skein.client.internal.grpc;

import dev.skein.client.admin.NamespaceQuota;
import dev.skein.client.admin.NamespaceUsage;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Translates a namespace's quota and usage. */
final class QuotaValues {

    private QuotaValues() {}

    static dev.skein.proto.admin.v1.NamespaceQuota quota(NamespaceQuota quota) {
        var wire = dev.skein.proto.admin.v1.NamespaceQuota.newBuilder();
        quota.storedBytes().ifPresent(wire::setStoredBytes);
        quota.writesPerSecond().ifPresent(wire::setWritesPerSecond);
        quota.connections().ifPresent(wire::setConnections);
        return wire.build();
    }

    static NamespaceQuota quota(dev.skein.proto.admin.v1.NamespaceQuota wire) {
        return new NamespaceQuota(
                wire.hasStoredBytes() ? OptionalLong.of(wire.getStoredBytes()) : OptionalLong.empty(),
                wire.hasWritesPerSecond() ? OptionalInt.of(wire.getWritesPerSecond()) : OptionalInt.empty(),
                wire.hasConnections() ? OptionalInt.of(wire.getConnections()) : OptionalInt.empty());
    }

    static NamespaceUsage usage(dev.skein.proto.admin.v1.NamespaceUsage wire) {
        return new NamespaceUsage(
                wire.getNamespace(),
                wire.getEpoch(),
                wire.getStoredBytes(),
                wire.getMessages(),
                wire.getConnections(),
                wire.getShardsNotCounted(),
                quota(wire.getQuota()));
    }
}
