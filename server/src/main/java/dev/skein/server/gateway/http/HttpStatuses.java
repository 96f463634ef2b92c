package dev.skein.server.gateway.http;

import dev.skein.proto.error.v1.Reason;
import dev.skein.wire.Errors;
import io.netty.handler.codec.http.HttpResponseStatus;

/** The HTTP status of a refusal, from its gRPC code in the error catalogue. Every route of the gateway uses it. */
public final class HttpStatuses {

    private HttpStatuses() {}

    public static HttpResponseStatus of(Reason reason) {
        return switch (Errors.grpcCode(reason)) {
            case INVALID_ARGUMENT -> HttpResponseStatus.BAD_REQUEST;
            case UNAUTHENTICATED -> HttpResponseStatus.UNAUTHORIZED;
            case PERMISSION_DENIED -> HttpResponseStatus.FORBIDDEN;
            case NOT_FOUND -> HttpResponseStatus.NOT_FOUND;
            case FAILED_PRECONDITION, ALREADY_EXISTS, ABORTED -> HttpResponseStatus.CONFLICT;
            case OUT_OF_RANGE -> HttpResponseStatus.REQUESTED_RANGE_NOT_SATISFIABLE;
            case RESOURCE_EXHAUSTED -> HttpResponseStatus.TOO_MANY_REQUESTS;
            default -> HttpResponseStatus.SERVICE_UNAVAILABLE;
        };
    }
}
