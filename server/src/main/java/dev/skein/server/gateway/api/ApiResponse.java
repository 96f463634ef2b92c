package dev.skein.server.gateway.api;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpResponseStatus;

/** The HTTP response to a call of the server API. */
public record ApiResponse(HttpResponseStatus status, ByteString body) {

    ApiResponse(HttpResponseStatus status, String text) {
        this(status, ByteString.copyFromUtf8(text));
    }
}
