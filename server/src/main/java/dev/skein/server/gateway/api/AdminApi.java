package dev.skein.server.gateway.api;

import com.google.common.base.CaseFormat;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.AuditGrpc;
import dev.skein.proto.admin.v1.GroupsGrpc;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.gateway.http.HttpStatuses;
import dev.skein.server.peer.AdminCalls;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.RelayedCredential;
import dev.skein.server.runtime.rpc.RpcPolicies;
import dev.skein.wire.Errors;
import io.grpc.MethodDescriptor;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The unary RPCs of the admin services over HTTP, in protobuf's JSON mapping. {@code CreateNamespace} is
 * {@code create_namespace}. It only translates: the RPC decides who may do what. Thread-safe; never blocks.
 */
public record AdminApi(AdminCalls calls) {

    /** By name. */
    public static final Map<String, MethodDescriptor<?, ?>> METHODS = Stream.of(
                    AdminGrpc.getServiceDescriptor(),
                    GroupsGrpc.getServiceDescriptor(),
                    AuditGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .filter(AdminApi::isServed)
            .collect(Collectors.toUnmodifiableMap(
                    method -> CaseFormat.UPPER_CAMEL.to(
                            CaseFormat.LOWER_UNDERSCORE, Objects.requireNonNull(method.getBareMethodName())),
                    method -> method));

    private static final int BODY_BYTES_MAX = 256 << 10;

    /** It finds what protobuf's parser would let pass, such as repeated fields and text after the object. */
    private static final ObjectReader STRICT =
            new ObjectMapper().reader().with(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

    private static final JsonFormat.Printer PRINTER = JsonFormat.printer()
            .preservingProtoFieldNames()
            .alwaysPrintFieldsWithNoPresence()
            .omittingInsignificantWhitespace();

    /** What concerns tenants. Nodes and regions are operated at the client port, which need not be public. */
    private static boolean isServed(MethodDescriptor<?, ?> method) {
        return RpcPolicies.ofAdmin(method).orElseThrow().forTenants()
                || method.equals(AdminGrpc.getCreateNamespaceMethod())
                || method.equals(AdminGrpc.getDeleteNamespaceMethod());
    }

    /** Calls one of the {@link #METHODS}. The future never fails. */
    @SuppressWarnings("unchecked") // all of them take and return messages
    public CompletableFuture<ApiResponse> call(String name, byte[] body, RelayedCredential credential) {
        var method = (MethodDescriptor<Message, Message>) Objects.requireNonNull(METHODS.get(name), name);
        Message request;
        try {
            request = parse(body, method.parseRequest(InputStream.nullInputStream()));
        } catch (IllegalArgumentException malformed) {
            return CompletableFuture.completedFuture(
                    refusal(Errors.of(Reason.REASON_INVALID_ARGUMENT, String.valueOf(malformed.getMessage()))));
        }
        return calls.call(method, request, credential)
                .handle((response, failure) -> failure == null
                        ? new ApiResponse(HttpResponseStatus.OK, print(response))
                        : refusal(PeerErrors.ofWrite(failure)));
    }

    static ApiResponse refusal(Error error) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("reason", Errors.shortName(error.getReason()))
                .put("message", error.getText());
        return new ApiResponse(HttpStatuses.of(error.getReason()), json.toString());
    }

    private static Message parse(byte[] body, Message empty) {
        Checks.check(
                body.length <= BODY_BYTES_MAX, "request body", body.length + " bytes", "at most " + BODY_BYTES_MAX);
        try {
            JsonNode json = body.length == 0 ? STRICT.createObjectNode() : STRICT.readTree(body);
            Checks.check(json.isObject(), "request body", json.getNodeType(), "a JSON object");
            Message.Builder request = empty.newBuilderForType();
            JsonFormat.parser().merge(json.toString(), request);
            return request.build();
        } catch (InvalidProtocolBufferException | JacksonException malformed) {
            String problem =
                    malformed instanceof JacksonException syntax ? syntax.getOriginalMessage() : malformed.getMessage();
            throw new IllegalArgumentException("request body: " + Printable.escape(String.valueOf(problem)), malformed);
        }
    }

    private static String print(Message response) {
        try {
            return PRINTER.print(response);
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("no admin message has a field of type Any", impossible);
        }
    }
}
