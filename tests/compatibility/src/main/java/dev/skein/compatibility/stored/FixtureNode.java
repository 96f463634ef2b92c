package dev.skein.compatibility.stored;

import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.StatusRequest;
import dev.skein.proto.admin.v1.StatusResponse;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.Publish;
import dev.skein.proto.client.v1.PublishRequest;
import dev.skein.proto.client.v1.PublishResponse;
import dev.skein.proto.client.v1.Section;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.concurrent.TimeUnit;

/** A client's gRPC connection to one node of a {@link FixtureCluster}. */
final class FixtureNode {
    private static final int TIMEOUT_SECONDS = 30;

    private final ManagedChannel channel;
    private final String rootKey;

    FixtureNode(String address, String rootKey) {
        this.rootKey = rootKey;
        this.channel = ManagedChannelBuilder.forTarget(address)
                .usePlaintext()
                .proxyDetector(target -> null)
                .build();
    }

    StatusResponse status() {
        return admin().status(StatusRequest.getDefaultInstance());
    }

    /** A connection with the root key. */
    Channel channel() {
        return channel(rootKey);
    }

    Channel channel(String apiKey) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "apikey " + apiKey);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    AdminGrpc.AdminBlockingStub admin() {
        return AdminGrpc.newBlockingStub(channel()).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    MessagingGrpc.MessagingBlockingStub messaging() {
        return MessagingGrpc.newBlockingStub(channel()).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    PublishResponse publish(Section section) {
        Publish.Builder publish = Publish.newBuilder().setSection(section).setTimeoutMs(TIMEOUT_SECONDS * 1_000);
        return messaging()
                .publish(PublishRequest.newBuilder().setPublish(publish).build());
    }

    void disconnect() {
        channel.shutdownNow();
    }
}
