package dev.skein.server.gateway;

import dev.skein.proto.error.v1.Error;
import dev.skein.server.gateway.console.api.ConsoleApi;
import dev.skein.server.gateway.console.api.LiveTail;
import dev.skein.server.gateway.console.api.Operator;
import dev.skein.server.gateway.http.Answers;
import dev.skein.server.gateway.http.EndlessResponse;
import dev.skein.server.gateway.http.HttpStatuses;
import dev.skein.server.peer.Reply;
import dev.skein.wire.Errors;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** Carries {@link ConsoleApi} over HTTP. Thread-safe; called on event loops. */
final class ConsoleRequests {

    private final ConsoleApi api;

    ConsoleRequests(ConsoleApi api) {
        this.api = api;
    }

    /** The future never fails. It never completes either if a live tail has taken over the connection. */
    CompletableFuture<ConsoleReply> answer(
            ChannelHandlerContext context, FullHttpRequest request, String name, Operator operator) {
        byte[] body = ByteBufUtil.getBytes(request.content());
        if (name.startsWith(ConsoleApi.ADMIN)) {
            return api.admin(name, body, operator)
                    .thenApply(response ->
                            new ConsoleReply(response.status(), response.body().toStringUtf8()));
        }
        return CompletableFuture.completedFuture(body)
                .thenCompose(json -> name.equals(ConsoleApi.TAIL)
                        ? tail(context, request, json, operator)
                        : api.call(name, json, operator))
                .handle((json, failure) -> failure == null
                        ? new ConsoleReply(HttpResponseStatus.OK, json)
                        : refused(Reply.asRefusal(failure).error()));
    }

    private CompletableFuture<String> tail(
            ChannelHandlerContext context, FullHttpRequest request, byte[] body, Operator operator) {
        api.tail(body, operator, tail -> {
            TailStream stream = new TailStream(EndlessResponse.begin(context, request, Answers.EVENTS), tail);
            stream.response.attach(stream);
            // Unlike the response's own callback, this also runs if the connection has closed already.
            context.channel()
                    .closeFuture()
                    .addListener(closed -> context.executor().execute(tail::close));
            return stream;
        });
        return new CompletableFuture<>();
    }

    private static ConsoleReply refused(Error error) {
        return new ConsoleReply(HttpStatuses.of(error.getReason()), text(error));
    }

    /** A live tail as server-sent events. */
    private record TailStream(EndlessResponse response, LiveTail tail)
            implements LiveTail.Sink, EndlessResponse.Writer {

        @Override
        public boolean isReady() {
            return response.isReady();
        }

        @Override
        public void send(String event) {
            response.write(Unpooled.copiedBuffer("data: " + event + "\n\n", StandardCharsets.UTF_8));
        }

        @Override
        public void end() {
            response.end();
        }

        @Override
        public void ready() {
            tail.resume();
        }

        @Override
        public void gone() {
            tail.close();
        }
    }

    static String text(Error error) {
        return Errors.shortName(error.getReason()) + ": " + error.getText();
    }
}
