package dev.skein.server.runtime.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.server.SkeinServer;
import dev.skein.server.testing.TestNodes;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.stub.ClientCalls;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MalformedRequestsIT {

    /** The first field of each request below is a string, which must be UTF-8. */
    private static final BytesValue NOT_UTF8 = BytesValue.of(ByteString.fromHex("ff"));

    @Test
    void unaryCallsAndStreamsAreRefusedWithTheExpectedType(@TempDir Path directory) {
        List<SkeinServer> nodes = new TestNodes(directory, "[{name: chat, shards: 1}]", "us").startAll();
        ManagedChannel channel = Grpc.newChannelBuilder(
                        nodes.get(0).clientAddress(), InsecureChannelCredentials.create())
                .build();
        try {
            assertRefused(channel, MessagingGrpc.getHistoryMethod(), "HistoryRequest");
            assertRefused(channel, MessagingGrpc.getSubscribeMethod(), "SubscribeRequest");
            assertRefused(channel, ServerReflectionGrpc.getServerReflectionInfoMethod(), "ServerReflectionRequest");
        } finally {
            channel.shutdownNow();
            TestNodes.stopAll(nodes);
        }
    }

    private static void assertRefused(ManagedChannel channel, MethodDescriptor<?, ?> method, String type) {
        var bytes = ProtoUtils.marshaller(BytesValue.getDefaultInstance());
        var raw = method.toBuilder(bytes, bytes).build();

        StatusRuntimeException refusal = assertThrows(
                StatusRuntimeException.class,
                () -> ClientCalls.blockingUnaryCall(channel, raw, CallOptions.DEFAULT, NOT_UTF8));

        assertEquals(Status.Code.INVALID_ARGUMENT, refusal.getStatus().getCode());
        assertTrue(refusal.getMessage().contains(type + " whose strings are UTF-8"), refusal::getMessage);
    }
}
