package dev.skein.server.gateway;

import io.netty.handler.codec.http.HttpResponseStatus;

/** The HTTP response to a request of the console. */
record ConsoleReply(HttpResponseStatus status, String text) {}
