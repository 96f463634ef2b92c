package dev.skein.server.admin.backup;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupStart;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.backup.v1.FinishRestoreRequest;
import dev.skein.proto.backup.v1.FinishRestoreResponse;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.GroupRules;
import dev.skein.server.access.Caller;
import dev.skein.server.admin.groups.GroupsService;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.PeerErrors;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/** Copies the definitions of consumer groups into a backup, and out of one. Thread-safe. */
final class GroupCopies {

    private final Replication replication;
    private final ControlPlane control;
    private final List<String> webhookAllow;
    private final TimeSource time;

    GroupCopies(Replication replication, ControlPlane control, List<String> webhookAllow, TimeSource time) {
        this.replication = replication;
        this.control = control;
        this.webhookAllow = List.copyOf(webhookAllow);
        this.time = time;
    }

    /** The groups of some namespaces, or of all if none is named. Backups are not encrypted, so they get no secret. */
    static List<ConsumerGroup> export(ControlState state, List<String> namespaces) {
        return state.getGroupsList().stream()
                .filter(group -> namespaces.isEmpty() || namespaces.contains(group.getNamespace()))
                .map(GroupRules::redacted)
                .toList();
    }

    /**
     * Creates the groups of a namespace while clients cannot see it yet. Fails only where trying again may help: a
     * refused group must not keep the messages from being restored.
     */
    CompletableFuture<FinishRestoreResponse> add(FinishRestoreRequest request) {
        int max = GroupRules.GROUPS_PER_NAMESPACE_MAX;
        Checks.check(request.getGroupsCount() <= max, "groups", request.getGroupsCount(), "at most " + max);
        boolean restoring = Replicas.find(replication.control(), request.getNamespace())
                .filter(Namespace::getRestoring)
                .filter(namespace -> namespace.getRestoreId().equals(request.getRestoreId()))
                .isPresent();
        Map<String, String> refused = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(request.getGroupsList().stream()
                        .filter(group -> restoring && !exists(group, request.getNamespace()))
                        .map(group -> create(group, request.getNamespace(), refused))
                        .toArray(CompletableFuture[]::new))
                .thenApply(done -> response(request, refused));
    }

    private CompletableFuture<Void> create(CreateGroupRequest group, String namespace, Map<String, String> refused) {
        String name = group.getSpec().getName();
        try {
            ControlCommand.Builder command = ControlCommand.newBuilder().setCreateGroup(accepted(group, namespace));
            return control.propose(command).exceptionally(failure -> {
                Error error = PeerErrors.ofWrite(failure);
                if (Errors.retryClass(error.getReason()) != RetryClass.RETRY_CLASS_NEVER) {
                    throw new CompletionException(new ReplicationException(error));
                }
                refused.put(name, error.getText());
                return null;
            });
        } catch (IllegalArgumentException | ReplicationException invalid) {
            refused.put(name, String.valueOf(invalid.getMessage()));
            return CompletableFuture.completedFuture(null);
        }
    }

    /** A webhook begins paused: a copy of a namespace must not call the original's backend unasked. */
    private CreateGroupRequest accepted(CreateGroupRequest group, String namespace) {
        GroupSpec spec = GroupsService.complete(group.getSpec(), webhookAllow);
        Checks.check(
                spec.getChannels().startsWith(namespace + ":"),
                "channels",
                spec.getChannels(),
                "those of " + namespace);
        checkDestinations(spec, namespace);
        GroupStart.Builder start = GroupStart.newBuilder();
        long since = group.getStart().getSinceMs();
        return CreateGroupRequest.newBuilder()
                .setSpec(spec)
                .setStart(since <= 0 ? start.setEarliest(true) : start.setSinceMs(Math.min(since, time.wallMillis())))
                .setPaused(group.getPaused() || spec.hasWebhook())
                .build();
    }

    /** A group that sends messages out of the restored namespace needs ADMIN besides the permission of the call. */
    private void checkDestinations(GroupSpec spec, String namespace) {
        String deadLetters = spec.getDeadLetterChannel();
        String target = deadLetters.isEmpty()
                ? namespace
                : ChannelName.parse(deadLetters).namespace();
        Caller caller = Caller.ofCall();
        Error denied = caller != null && (spec.hasWebhook() || !target.equals(namespace)) ? caller.mayOperate() : null;
        if (denied != null) {
            throw new ReplicationException(denied);
        }
        Checks.check(
                Replicas.find(replication.control(), target).isPresent(),
                "dead_letter_channel",
                deadLetters,
                "a channel of an existing namespace");
    }

    private FinishRestoreResponse response(FinishRestoreRequest request, Map<String, String> refused) {
        FinishRestoreResponse.Builder response = FinishRestoreResponse.newBuilder();
        for (CreateGroupRequest group : request.getGroupsList()) {
            String name = group.getSpec().getName();
            if (exists(group, request.getNamespace())) {
                response.addGroupsRestored(name);
            } else if (refused.containsKey(name)) {
                response.putGroupsRefused(name, refused.get(name));
            }
        }
        return response.build();
    }

    private boolean exists(CreateGroupRequest group, String namespace) {
        return GroupRules.find(replication.control(), group.getSpec().getName())
                .filter(found -> found.getNamespace().equals(namespace))
                .isPresent();
    }
}
