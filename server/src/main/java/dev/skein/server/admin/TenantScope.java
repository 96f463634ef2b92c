package dev.skein.server.admin;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.CreateKeyRequest;
import dev.skein.proto.admin.v1.DeleteGroupRequest;
import dev.skein.proto.admin.v1.DescribeGroupRequest;
import dev.skein.proto.admin.v1.EraseUserRequest;
import dev.skein.proto.admin.v1.FailingMessagesRequest;
import dev.skein.proto.admin.v1.GetUsageRequest;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.ListGroupsRequest;
import dev.skein.proto.admin.v1.ListGroupsResponse;
import dev.skein.proto.admin.v1.ListKeysRequest;
import dev.skein.proto.admin.v1.ListNamespacesRequest;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.PauseGroupRequest;
import dev.skein.proto.admin.v1.ReadAuditRequest;
import dev.skein.proto.admin.v1.ResetGroupRequest;
import dev.skein.proto.admin.v1.ResumeGroupRequest;
import dev.skein.proto.admin.v1.RevokeKeyRequest;
import dev.skein.proto.admin.v1.RevokeTokensRequest;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.admin.v1.UpdateGroupRequest;
import dev.skein.proto.admin.v1.UpdateWebhookRequest;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.GroupRules;
import dev.skein.replication.control.KeyBindings;
import dev.skein.replication.control.NamespaceLifecycle;
import dev.skein.replication.control.revocation.Revocations;
import dev.skein.server.config.CapabilityRules;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Confines one admin request and its response to a tenant. It knows every request that a tenant may send, and refuses
 * all others. Refusals are a {@link ReplicationException} or an {@link IllegalArgumentException}. Immutable.
 *
 * @param bytesInFlight of the tenant's other requests at this node, which the state may not show yet
 */
public record TenantScope(String tenant, ControlState state, int bytesInFlight) {

    public TenantScope(String tenant, ControlState state) {
        this(tenant, state, 0);
    }

    /** The rest of a namespace's settings decides what it costs and where it is stored, and is the operator's. */
    private static final List<String> OWN_SETTINGS = List.of(
            "name",
            "retention",
            "retention_change",
            "presence",
            "presence_change",
            "edge",
            "payload",
            "enable_changes",
            "rooms",
            "preset");

    static boolean isOf(String tenant, ApiKey key) {
        return CapabilityRules.tenantOf(key.getCapabilitiesList()).equals(tenant);
    }

    /** Names of groups are unique in the cluster, so a tenant's begin with its own. Others are the operator's. */
    public boolean owns(ConsumerGroup group) {
        return group.getNamespace().equals(tenant) && group.getSpec().getName().startsWith(tenant + ".");
    }

    public Message request(Message request) {
        Namespace namespace = NamespaceLifecycle.require(state, tenant);
        return switch (request) {
            case AlterNamespaceRequest alter ->
                alter.hasRooms() || alter.hasEdge() ? growing(alter(alter)) : alter(alter);
            case ListNamespacesRequest list ->
                list.toBuilder().setName(own(list.getName())).build();
            case GetUsageRequest usage ->
                usage.toBuilder().setNamespace(own(usage.getNamespace())).build();
            case ListKeysRequest list ->
                list.toBuilder().setNamespace(own(list.getNamespace())).build();
            case ListGroupsRequest list ->
                list.toBuilder().setNamespace(own(list.getNamespace())).build();
            case EraseUserRequest erase ->
                erase.toBuilder().setNamespace(own(erase.getNamespace())).build();
            case RevokeTokensRequest revoke -> revokeTokens(revoke);
            case ReadAuditRequest read ->
                read.toBuilder()
                        .setNamespace(own(read.getNamespace()))
                        // An earlier tenant may have had the name.
                        .setSinceMs(Math.max(read.getSinceMs(), namespace.getCreatedMs()))
                        .build();
            case CreateKeyRequest create -> growing(createKey(create));
            case RevokeKeyRequest revoke -> revokeKey(revoke);
            case CreateGroupRequest create -> growing(createGroup(create));
            case UpdateGroupRequest update -> {
                deadLetters(update.getUpdate().getDeadLetterChannel());
                yield growing(ofGroup(update.getName(), update));
            }
            case UpdateWebhookRequest update -> growing(ofGroup(update.getName(), update));
            case DescribeGroupRequest describe -> ofGroup(describe.getName(), describe);
            case ResetGroupRequest reset -> ofGroup(reset.getName(), reset);
            case PauseGroupRequest pause -> ofGroup(pause.getName(), pause);
            case ResumeGroupRequest resume -> ofGroup(resume.getName(), resume);
            case DeleteGroupRequest delete -> ofGroup(delete.getName(), delete);
            case FailingMessagesRequest failing -> ofGroup(failing.getName(), failing);
            default -> throw denied("request", request.getDescriptorForType().getName(), "one that a tenant may send");
        };
    }

    public Message response(Message response) {
        return response instanceof ListGroupsResponse list
                ? ListGroupsResponse.newBuilder()
                        .addAllGroups(list.getGroupsList().stream()
                                .filter(each -> owns(each.getGroup()))
                                .toList())
                        .build()
                : response;
    }

    private String own(String named) {
        if (!named.isEmpty() && !named.equals(tenant)) {
            throw denied("namespace", named, tenant);
        }
        return tenant;
    }

    private AlterNamespaceRequest alter(AlterNamespaceRequest request) {
        own(request.getName());
        for (FieldDescriptor field : request.getAllFields().keySet()) {
            if (!OWN_SETTINGS.contains(field.getName())) {
                throw denied(field.getName(), "set", "none without admin=*");
            }
        }
        return request;
    }

    private CreateKeyRequest createKey(CreateKeyRequest request) {
        for (Capability capability : request.getKey().getCapabilitiesList()) {
            if (!capability.getChannels().startsWith(tenant + ":")) {
                throw denied("channels", capability.getChannels(), "a pattern in namespace " + tenant);
            }
        }
        return request;
    }

    /** A ban that reaches into the future could not be undone, and would pass to a later tenant of the name. */
    private RevokeTokensRequest revokeTokens(RevokeTokensRequest request) {
        TokenRevocation wanted = request.getRevocation();
        if (wanted.getBeforeMs() != 0) {
            throw denied("before_ms", "set", "none without admin=*");
        }
        return request.toBuilder()
                .setRevocation(wanted.toBuilder().setNamespace(own(wanted.getNamespace())))
                .build();
    }

    /** A key that is gone passes, so that a pending revocation can be checked again. */
    private RevokeKeyRequest revokeKey(RevokeKeyRequest request) {
        if (keys().noneMatch(key -> key.getId().equals(request.getId()))
                && !Revocations.of(state).hasKey(request.getId())) {
            throw new ReplicationException(
                    Reason.REASON_NOT_FOUND, Checks.text("id", "unknown", "that of a key of namespace " + tenant));
        }
        return request;
    }

    private CreateGroupRequest createGroup(CreateGroupRequest request) {
        GroupSpec spec = request.getSpec();
        if (!spec.getName().startsWith(tenant + ".")) {
            throw denied("spec.name", spec.getName(), "one that begins with " + tenant + ".");
        }
        if (!spec.getChannels().startsWith(tenant + ":")) {
            throw denied("spec.channels", spec.getChannels(), "a pattern in namespace " + tenant);
        }
        deadLetters(spec.getDeadLetterChannel());
        return request;
    }

    private void deadLetters(String channel) {
        if (!channel.isEmpty() && !channel.startsWith(tenant + ":")) {
            throw denied("dead_letter_channel", channel, "a channel in namespace " + tenant);
        }
    }

    private Message ofGroup(String name, Message request) {
        if (GroupRules.find(state, name).filter(this::owns).isEmpty()) {
            throw new ReplicationException(GroupRules.notFound(name));
        }
        return request;
    }

    /** All tenants share the control state. */
    private Message growing(Message request) {
        Namespace namespace = NamespaceLifecycle.require(state, tenant);
        int bytes =
                Stream.<Message>concat(keys(), state.getGroupsList().stream().filter(this::owns))
                                .mapToInt(Message::getSerializedSize)
                                .sum()
                        + namespace.getSpec().getSerializedSize()
                        + namespace.getAccess().getSerializedSize()
                        + bytesInFlight
                        + request.getSerializedSize();
        Checks.check(
                bytes <= Limits.TENANT_STATE_BYTES_MAX,
                "bytes of the settings, keys and groups of " + tenant,
                bytes,
                "at most " + Limits.TENANT_STATE_BYTES_MAX);
        return request;
    }

    private Stream<ApiKey> keys() {
        KeyBindings bindings = KeyBindings.of(state);
        return state.getKeysList().stream()
                .map(stored -> bindings.inForce(stored.getKey()))
                .filter(key -> isOf(tenant, key));
    }

    private static ReplicationException denied(String name, String value, String expected) {
        return new ReplicationException(Errors.of(
                Reason.REASON_PERMISSION_DENIED,
                Checks.text(name, Printable.excerpt(value), expected),
                Map.of("permission", "admin")));
    }
}
