package dev.skein.server.gateway.feed;

import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.server.gateway.http.Answers;
import dev.skein.server.gateway.http.EndlessResponse;
import dev.skein.server.gateway.http.HttpStatuses;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.wire.Errors;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import java.nio.charset.StandardCharsets;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The response to an EventSource. The WHATWG standard makes it reconnect after a 200 response ends, and stop for good
 * after any other status. So a temporary refusal is a 200 with {@code retry:}, a permanent one is a 4xx, and the status
 * line is sent only with the first event. Runs on the connection's event loop.
 */
public final class EventResponse {
    private static final int RETRY_MILLIS_MIN = 500;
    private static final int RETRY_SPREAD_MILLIS = 2_000;

    private final ChannelHandlerContext context;
    private final FullHttpRequest request;
    private final RandomGenerator random;
    private EndlessResponse.@Nullable Writer writer;
    private @Nullable EndlessResponse stream;

    public EventResponse(ChannelHandlerContext context, FullHttpRequest request, RandomGenerator random) {
        this.context = context;
        this.request = request;
        this.random = random;
    }

    /** Call before the first write. */
    void attach(EndlessResponse.Writer opened) {
        writer = opened;
    }

    boolean hasBegun() {
        return stream != null;
    }

    boolean isReady() {
        return context.channel().isWritable();
    }

    void write(String text) {
        stream().write(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
    }

    void end() {
        stream().end();
    }

    /** Ends the response and closes the connection, so that a load balancer can send the retry to another node. */
    public void retryLater(String cause) {
        write(": " + cause + "\n" + retry(0) + "\n");
        end();
    }

    /** After the stream has begun, a permanent refusal is an event; the reconnection then gets the 4xx. */
    void refuse(Error error) {
        String text = Errors.shortName(error.getReason()) + ": " + error.getText();
        HttpResponseStatus status = status(error);
        boolean permanent = status.codeClass() == HttpStatusClass.CLIENT_ERROR
                && !status.equals(HttpResponseStatus.TOO_MANY_REQUESTS);
        if (permanent && !hasBegun()) {
            Answers.send(context, request, status, text);
        } else {
            write(retry(error.getRetryAfterMs()) + "event: refused\ndata: "
                    + text.replace('\r', ' ').replace('\n', ' ') + "\n\n");
            end();
        }
    }

    /** Random, so that the clients of one node do not all return at once. */
    private String retry(long afterMillis) {
        return "retry: " + (Math.max(afterMillis, RETRY_MILLIS_MIN) + random.nextInt(RETRY_SPREAD_MILLIS)) + "\n";
    }

    private EndlessResponse stream() {
        if (stream == null) {
            stream = EndlessResponse.begin(context, request, Answers.EVENTS);
            if (writer != null) {
                stream.attach(writer);
            }
        }
        return stream;
    }

    /** A feed resumes by asking again, so what is over after a resume, or after a restore, must not be a 4xx. */
    static HttpResponseStatus status(Error error) {
        boolean passes = Refusal.of(error.getReason()) == Refusal.INTERNAL
                || Errors.retryClass(error.getReason()) == RetryClass.RETRY_CLASS_AFTER_RESUME;
        return passes ? HttpResponseStatus.SERVICE_UNAVAILABLE : HttpStatuses.of(error.getReason());
    }
}
