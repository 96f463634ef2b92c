package dev.skein.client.internal.grpc;

import dev.skein.client.admin.RequiredHook;
import dev.skein.proto.admin.v1.HooksGrpc;
import dev.skein.proto.admin.v1.ListHooksRequest;
import dev.skein.proto.admin.v1.ListHooksResponse;
import dev.skein.proto.admin.v1.RemoveHookRequest;
import dev.skein.proto.admin.v1.RemoveHookResponse;
import io.grpc.Channel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends the requests about required hooks. */
record HookRequests(AdminCalls calls) {

    CompletableFuture<List<RequiredHook>> list() {
        return calls.<ListHooksResponse>send(
                        true,
                        (channel, millis, response) ->
                                stub(channel, millis).listHooks(ListHooksRequest.getDefaultInstance(), response))
                .thenApply(response -> response.getHooksList().stream()
                        .map(hook -> new RequiredHook(hook.getEvent(), hook.getChannels()))
                        .toList());
    }

    CompletableFuture<Void> remove(RequiredHook hook) {
        RemoveHookRequest.Builder request = RemoveHookRequest.newBuilder();
        request.getHookBuilder().setEvent(hook.event()).setChannels(hook.channels());
        return calls.<RemoveHookResponse>send(
                        false,
                        (channel, millis, response) -> stub(channel, millis).removeHook(request.build(), response))
                .thenApply(response -> null);
    }

    private static HooksGrpc.HooksStub stub(Channel channel, long millis) {
        return HooksGrpc.newStub(channel).withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
    }
}
