package dev.skein.client.internal.grpc;

import dev.skein.client.groups.Group;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.client.groups.GroupStatus;
import dev.skein.client.groups.GroupUpdate;
import dev.skein.client.groups.Groups;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.DeleteGroupRequest;
import dev.skein.proto.admin.v1.DeleteGroupResponse;
import dev.skein.proto.admin.v1.DescribeGroupRequest;
import dev.skein.proto.admin.v1.FailingMessagesRequest;
import dev.skein.proto.admin.v1.FailingMessagesResponse;
import dev.skein.proto.admin.v1.GroupDescription;
import dev.skein.proto.admin.v1.GroupsGrpc;
import dev.skein.proto.admin.v1.ListGroupsRequest;
import dev.skein.proto.admin.v1.ListGroupsResponse;
import dev.skein.proto.admin.v1.PauseGroupRequest;
import dev.skein.proto.admin.v1.ResetGroupRequest;
import dev.skein.proto.admin.v1.ResumeGroupRequest;
import dev.skein.proto.admin.v1.UpdateGroupRequest;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Sends the requests that operate consumer groups. */
public final class GroupRequests implements Groups {
    private final AdminCalls calls;

    public GroupRequests(AdminCalls calls) {
        this.calls = calls;
    }

    @Override
    public CompletableFuture<Group> create(GroupSpec spec, GroupStart start) {
        return create(spec, start, false);
    }

    @Override
    public CompletableFuture<Group> createPaused(GroupSpec spec, GroupStart start) {
        return create(spec, start, true);
    }

    private CompletableFuture<Group> create(GroupSpec spec, GroupStart start, boolean paused) {
        CreateGroupRequest request = CreateGroupRequest.newBuilder()
                .setSpec(GroupValues.spec(spec))
                .setStart(GroupValues.start(start))
                .setPaused(paused)
                .build();
        return change(false, (stub, response) -> stub.createGroup(request, response));
    }

    @Override
    public CompletableFuture<List<Group>> list() {
        return list(false).thenApply(all -> all.stream().map(GroupStatus::group).toList());
    }

    @Override
    public CompletableFuture<List<GroupStatus>> listWithLag() {
        return list(true);
    }

    private CompletableFuture<List<GroupStatus>> list(boolean withLag) {
        ListGroupsRequest request =
                ListGroupsRequest.newBuilder().setWithLag(withLag).build();
        return this.<ListGroupsResponse>send(true, (stub, response) -> stub.listGroups(request, response))
                .thenApply(all ->
                        all.getGroupsList().stream().map(GroupValues::status).toList());
    }

    @Override
    public CompletableFuture<GroupStatus> describe(String name) {
        DescribeGroupRequest request =
                DescribeGroupRequest.newBuilder().setName(name).build();
        return this.<GroupDescription>send(true, (stub, response) -> stub.describeGroup(request, response))
                .thenApply(GroupValues::status);
    }

    @Override
    public CompletableFuture<Group> reset(String name, GroupStart start) {
        ResetGroupRequest request = ResetGroupRequest.newBuilder()
                .setName(name)
                .setStart(GroupValues.start(start))
                .build();
        return change(false, (stub, response) -> stub.resetGroup(request, response));
    }

    @Override
    public CompletableFuture<Group> pause(String name) {
        PauseGroupRequest request = PauseGroupRequest.newBuilder().setName(name).build();
        return change(true, (stub, response) -> stub.pauseGroup(request, response));
    }

    @Override
    public CompletableFuture<Group> resume(String name) {
        ResumeGroupRequest request =
                ResumeGroupRequest.newBuilder().setName(name).build();
        return change(true, (stub, response) -> stub.resumeGroup(request, response));
    }

    @Override
    public CompletableFuture<Group> update(String name, GroupUpdate update) {
        UpdateGroupRequest request = UpdateGroupRequest.newBuilder()
                .setName(name)
                .setUpdate(GroupValues.update(update))
                .build();
        return change(true, (stub, response) -> stub.updateGroup(request, response));
    }

    @Override
    public CompletableFuture<Long> retry(String name, String channel, long serial) {
        FailingMessagesRequest request = failing(name, channel, serial);
        return this.<FailingMessagesResponse>send(true, (stub, response) -> stub.retryMessages(request, response))
                .thenApply(FailingMessagesResponse::getMessages);
    }

    @Override
    public CompletableFuture<Void> skip(String name, String channel, long serial) {
        FailingMessagesRequest request = failing(name, channel, serial);
        return this.<FailingMessagesResponse>send(false, (stub, response) -> stub.skipMessage(request, response))
                .thenAccept(skipped -> {});
    }

    private static FailingMessagesRequest failing(String name, String channel, long serial) {
        return FailingMessagesRequest.newBuilder()
                .setName(name)
                .setChannel(channel)
                .setSerial(serial)
                .build();
    }

    @Override
    public CompletableFuture<Void> delete(String name) {
        DeleteGroupRequest request =
                DeleteGroupRequest.newBuilder().setName(name).build();
        return this.<DeleteGroupResponse>send(false, (stub, response) -> stub.deleteGroup(request, response))
                .thenAccept(deleted -> {});
    }

    private CompletableFuture<Group> change(
            boolean idempotent, BiConsumer<GroupsGrpc.GroupsStub, StreamObserver<ConsumerGroup>> call) {
        return send(idempotent, call).thenApply(GroupValues::group);
    }

    private <T> CompletableFuture<T> send(
            boolean idempotent, BiConsumer<GroupsGrpc.GroupsStub, StreamObserver<T>> call) {
        return calls.send(
                idempotent,
                (channel, millis, response) -> call.accept(
                        GroupsGrpc.newStub(channel).withDeadlineAfter(millis, TimeUnit.MILLISECONDS), response));
    }
}
