package dev.skein.server.admin.groups;

import com.google.protobuf.UnknownFieldSet;
import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.DeleteGroupRequest;
import dev.skein.proto.admin.v1.DeleteGroupResponse;
import dev.skein.proto.admin.v1.DescribeGroupRequest;
import dev.skein.proto.admin.v1.FailingMessagesRequest;
import dev.skein.proto.admin.v1.FailingMessagesResponse;
import dev.skein.proto.admin.v1.GroupDescription;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupStart;
import dev.skein.proto.admin.v1.GroupUpdate;
import dev.skein.proto.admin.v1.GroupsGrpc;
import dev.skein.proto.admin.v1.ListGroupsRequest;
import dev.skein.proto.admin.v1.ListGroupsResponse;
import dev.skein.proto.admin.v1.PauseGroupRequest;
import dev.skein.proto.admin.v1.ResetGroupRequest;
import dev.skein.proto.admin.v1.ResumeGroupRequest;
import dev.skein.proto.admin.v1.UpdateGroupRequest;
import dev.skein.proto.admin.v1.UpdateWebhookRequest;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.GroupRules;
import dev.skein.replication.control.GroupSpecs;
import dev.skein.server.consumer.ConsumerGroups;
import dev.skein.server.consumer.ShardDefinitions;
import dev.skein.server.consumer.webhook.WebhookRules;
import dev.skein.server.peer.Blocking;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.Reply;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** Validates changes of consumer groups, and commits them to the control group. Thread-safe; never blocks. */
public final class GroupsService extends GroupsGrpc.GroupsImplBase {
    /** How far a start time may be ahead of this node's clock, because the caller's clock may differ. */
    private static final long CLOCK_SKEW_MILLIS_MAX = 5_000;

    private final ConsumerGroups groups;
    private final FailingMessageCalls failing;
    private final ControlPlane control;
    private final List<String> webhookAllow;
    private final TimeSource time;

    /** @param webhookAllow this node's {@code node.webhooks.allow} */
    public GroupsService(ConsumerGroups groups, ControlPlane control, List<String> webhookAllow, TimeSource time) {
        this.groups = groups;
        this.failing = new FailingMessageCalls(groups);
        this.control = control;
        this.webhookAllow = List.copyOf(webhookAllow);
        this.time = time;
    }

    @Override
    public void createGroup(CreateGroupRequest request, StreamObserver<ConsumerGroup> caller) {
        Reply.blocking(caller, () -> {
            GroupSpec spec = accept(request.getSpec());
            var creation = CreateGroupRequest.newBuilder()
                    .setSpec(spec)
                    .setStart(resolve(request.getStart(), ChannelPattern.parse(spec.getChannels())))
                    .setPaused(request.getPaused());
            control.propose(ControlCommand.newBuilder().setCreateGroup(creation))
                    .join();
            ConsumerGroup group = created(spec);
            // A shard reports what retention removes only once it has started the group.
            groups.awaitLeaders(group).join();
            return group;
        });
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> caller) {
        Reply.blocking(
                caller,
                () -> ListGroupsResponse.newBuilder()
                        .addAllGroups(
                                request.getWithLag()
                                        ? groups.list(listed(request)).join()
                                        : definitions(listed(request)))
                        .build());
    }

    @Override
    public void describeGroup(DescribeGroupRequest request, StreamObserver<GroupDescription> caller) {
        Reply.async(caller, () -> groups.describe(request.getName()));
    }

    @Override
    public void resetGroup(ResetGroupRequest request, StreamObserver<ConsumerGroup> caller) {
        Reply.async(caller, () -> reset(request));
    }

    public CompletableFuture<ConsumerGroup> reset(ResetGroupRequest request) {
        ConsumerGroup group = groups.find(request.getName());
        Checks.check(
                request.getStart().getFromCase() != GroupStart.FromCase.FROM_NOT_SET,
                "start",
                "not set",
                "earliest, latest or a time");
        return Blocking.supply(() -> change(
                request.getName(),
                _ -> GroupRules.reset(group, resolve(request.getStart(), ShardDefinitions.channels(group)))));
    }

    public CompletableFuture<FailingMessagesResponse> retry(FailingMessagesRequest request) {
        return failing.retry(request);
    }

    public CompletableFuture<FailingMessagesResponse> skip(FailingMessagesRequest request) {
        return failing.skip(request);
    }

    @Override
    public void pauseGroup(PauseGroupRequest request, StreamObserver<ConsumerGroup> caller) {
        Reply.blocking(caller, () -> change(request.getName(), group -> GroupRules.pause(group, true)));
    }

    @Override
    public void resumeGroup(ResumeGroupRequest request, StreamObserver<ConsumerGroup> caller) {
        Reply.blocking(caller, () -> change(request.getName(), group -> GroupRules.pause(group, false)));
    }

    @Override
    public void updateWebhook(UpdateWebhookRequest request, StreamObserver<ConsumerGroup> caller) {
        GroupUpdate update =
                GroupUpdate.newBuilder().setWebhook(request.getWebhook()).build();
        Reply.blocking(caller, () -> change(request.getName(), group -> update(group, update)));
    }

    @Override
    public void updateGroup(UpdateGroupRequest request, StreamObserver<ConsumerGroup> caller) {
        Reply.blocking(caller, () -> change(request.getName(), group -> update(group, request.getUpdate())));
    }

    @Override
    public void retryMessages(FailingMessagesRequest request, StreamObserver<FailingMessagesResponse> caller) {
        Reply.async(caller, () -> failing.retry(request));
    }

    @Override
    public void skipMessage(FailingMessagesRequest request, StreamObserver<FailingMessagesResponse> caller) {
        Reply.async(caller, () -> failing.skip(request));
    }

    @Override
    public void deleteGroup(DeleteGroupRequest request, StreamObserver<DeleteGroupResponse> caller) {
        Reply.async(
                caller,
                () -> control.propose(GroupRules.delete(groups.find(request.getName())))
                        .thenApply(committed -> DeleteGroupResponse.getDefaultInstance()));
    }

    /**
     * Validates a group's settings and fills in the defaults. It does not look at namespaces.
     *
     * @throws IllegalArgumentException naming the first field that is invalid
     */
    public static GroupSpec complete(GroupSpec wanted, List<String> webhookAllow) {
        GroupSpec.Builder known = wanted.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance());
        if (wanted.hasWebhook()) {
            known.setWebhook(WebhookRules.accept(wanted.getWebhook(), webhookAllow));
        }
        return GroupSpecs.complete(known.build());
    }

    private ControlCommand.Builder update(ConsumerGroup group, GroupUpdate wanted) {
        GroupUpdate.Builder known = wanted.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance());
        if (wanted.hasWebhook()) {
            requireWebhook(group.getSpec());
            known.setWebhook(WebhookRules.acceptChange(wanted.getWebhook(), webhookAllow, time.wallMillis()));
        }
        GroupUpdate update = GroupSpecs.complete(group.getSpec(), known.build());
        requireNamespaceOf(update.getDeadLetterChannel());
        return GroupRules.update(group, update);
    }

    private static void requireWebhook(GroupSpec spec) {
        Checks.check(spec.hasWebhook(), "group", spec.getName(), "one that was created with a webhook");
    }

    private void requireNamespaceOf(String deadLetterChannel) {
        if (!deadLetterChannel.isEmpty()) {
            groups.requireNamespace(ChannelName.parse(deadLetterChannel).namespace());
        }
    }

    private GroupSpec accept(GroupSpec wanted) {
        ControlState state = groups.state();
        GroupSpec spec = complete(wanted, webhookAllow);
        groups.requireNamespace(ChannelPattern.parse(spec.getChannels()).namespace());
        requireNamespaceOf(spec.getDeadLetterChannel());
        if (GroupRules.find(state, spec.getName()).isPresent()) {
            throw exists(spec);
        }
        return spec;
    }

    /** Fixes a start, so that it means the same whenever a shard learns of it. */
    private GroupStart resolve(GroupStart wanted, ChannelPattern channels) {
        GroupStart.Builder start = GroupStart.newBuilder();
        return switch (wanted.getFromCase()) {
            case EARLIEST -> start.setEarliest(true).build();
            case SINCE_MS -> {
                long since = wanted.getSinceMs();
                Checks.check(
                        since >= 0 && since <= time.wallMillis() + CLOCK_SKEW_MILLIS_MAX,
                        "start.since_ms",
                        since < 0 ? Long.toUnsignedString(since) : Instant.ofEpochMilli(since),
                        "a time that is not in the future");
                yield start.setSinceMs(since).build();
            }
            case LATEST, FROM_NOT_SET -> groups.latest(channels).join();
        };
    }

    /** The only response with a webhook's secret. After a retry, the group of that name may be another caller's. */
    private ConsumerGroup created(GroupSpec spec) {
        ConsumerGroup group = groups.find(spec.getName());
        if (!group.getSpec().equals(spec)) {
            throw exists(spec);
        }
        return GroupRules.redacted(group).toBuilder().setSpec(spec).build();
    }

    private ConsumerGroup change(String name, Function<ConsumerGroup, ControlCommand.Builder> command) {
        control.propose(command.apply(groups.find(name))).join();
        ConsumerGroup changed = groups.find(name);
        groups.awaitLeaders(changed).join();
        return GroupRules.redacted(changed);
    }

    private static Predicate<ConsumerGroup> listed(ListGroupsRequest request) {
        return group -> request.getNamespace().isEmpty() || group.getNamespace().equals(request.getNamespace());
    }

    private List<GroupDescription> definitions(Predicate<ConsumerGroup> wanted) {
        return groups.state().getGroupsList().stream()
                .filter(wanted)
                .map(group -> GroupDescription.newBuilder()
                        .setGroup(GroupRules.redacted(group))
                        .build())
                .toList();
    }

    private static ReplicationException exists(GroupSpec spec) {
        return new ReplicationException(
                Reason.REASON_ALREADY_EXISTS, Checks.text("group", spec.getName(), "a new name"));
    }
}
