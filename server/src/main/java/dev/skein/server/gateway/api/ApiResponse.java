package dev.skein.server.gateway.api;

import io.netty.handler.codec.http.HttpResponseStatus;

/** The HTTP response to a call of the server API. */
public record ApiResponse(HttpResponseStatus status, String text) {}
