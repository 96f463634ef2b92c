package dev.skein.server.embedded.dev;

import dev.skein.proto.admin.v1.HooksGrpc;
import dev.skein.proto.admin.v1.ListHooksRequest;
import dev.skein.proto.admin.v1.RemoveHookRequest;
import dev.skein.proto.admin.v1.RequiredHook;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Lets a development node follow its command line: a hook of an earlier start is not required any more. */
final class DevHooks {

    private static final long TIMEOUT_SECONDS = 30;

    private DevHooks() {}

    /** Does what {@code skein hooks remove} does, for each required hook that is not kept. Blocks. */
    static void retain(List<RequiredHook> kept, String address, Optional<String> apiKey) {
        Metadata headers = new Metadata();
        apiKey.ifPresent(key ->
                headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey " + key));
        ManagedChannel channel = NettyChannelBuilder.forTarget(address)
                .proxyDetector(target -> null)
                .usePlaintext()
                .build();
        try {
            var hooks = HooksGrpc.newBlockingStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            for (RequiredHook hook :
                    hooks.listHooks(ListHooksRequest.getDefaultInstance()).getHooksList()) {
                if (!kept.contains(hook)) {
                    hooks.removeHook(
                            RemoveHookRequest.newBuilder().setHook(hook).build());
                }
            }
        } finally {
            channel.shutdownNow();
        }
    }
}
