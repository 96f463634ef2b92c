package dev.skein.server.gateway.api;

import dev.skein.core.ByteBudget;
import dev.skein.core.Checks;
import dev.skein.server.gateway.http.Answers;
import dev.skein.server.gateway.http.RequestDeadline;
import dev.skein.server.gateway.http.Unheard;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.transport.SlicedReads;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Limits the request bodies of one connection, before they are buffered. Anyone may send as much as a WebSocket frame
 * holds. Only a server API request with a valid key may send more, within a budget for the whole node.
 *
 * <p>A refusal is sent at once. The rest of the body is read and discarded, because closing a socket with unread data
 * resets the connection and can destroy the response. {@code RequestDeadline} bounds that time.
 */
public final class BodyLimit extends ChannelInboundHandlerAdapter {
    private final EdgeApi api;
    private final ByteBudget budget;
    private @Nullable HttpRequest request;
    private long received;
    private boolean chunked;
    private int chunks;
    private long reserved;
    private boolean refused;

    public BodyLimit(EdgeApi api, ByteBudget budget) {
        this.api = api;
        this.budget = budget;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!refused && message instanceof HttpRequest head) {
            SlicedReads.of(context).ifPresent(reads -> reads.requestBegins(api.isOfBackend(head)));
            request = head;
            received = 0;
            chunked = HttpUtil.isTransferEncodingChunked(head);
            chunks = 0;
            check(context, head, head.decoderResult().isSuccess() ? HttpUtil.getContentLength(head, 0L) : 0);
        }
        if (!refused && request != null && message instanceof HttpContent content) {
            received += content.content().readableBytes();
            check(context, request, received);
        }
        boolean last = message instanceof LastHttpContent;
        if (request != null && chunked && !last && message instanceof HttpContent) {
            limitChunks(context, request);
        }
        if (refused) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
        if (last) {
            release();
            if (refused) {
                context.close();
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        release();
        context.fireChannelInactive();
    }

    private void check(ChannelHandlerContext context, HttpRequest head, long bytes) {
        if (bytes <= Math.max(reserved, EdgeLimits.FRAME_BYTES_MAX)) {
            return;
        }
        refusal(head, bytes).ifPresent(answer -> {
            refused = true;
            Answers.refuseEarly(context, head, answer.status(), answer.body().toStringUtf8());
        });
    }

    /** Bounds the work of one TLS record, which is decoded in one step, and the buffers that chunks keep alive. */
    private void limitChunks(ChannelHandlerContext context, HttpRequest head) {
        boolean tooMany = ++chunks > EdgeLimits.BODY_CHUNKS_MAX;
        if (!tooMany && RequestDeadline.bytesOfRequest(context) <= EdgeLimits.CHUNKED_BYTES_MAX) {
            return;
        }
        // This request is not checked again.
        chunked = false;
        if (!refused && api.serves(head.uri()) && api.refusalOfKey(head).isEmpty()) {
            return;
        }
        if (!refused) {
            refused = true;
            int max = tooMany ? EdgeLimits.BODY_CHUNKS_MAX : EdgeLimits.CHUNKED_BYTES_MAX;
            String field = tooMany ? "chunks of the request body" : "bytes of the request with its chunk headers";
            Answers.refuseEarly(
                    context,
                    head,
                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                    Checks.text(field, "more than " + max, "at most " + max));
        }
        Unheard.begin(context.pipeline(), EdgeLimits.API_BODY_BYTES_MAX);
    }

    private Optional<ApiResponse> refusal(HttpRequest head, long bytes) {
        int max = api.serves(head.uri()) ? EdgeLimits.API_BODY_BYTES_MAX : EdgeLimits.FRAME_BYTES_MAX;
        if (bytes > max) {
            String size = (HttpUtil.isContentLengthSet(head) ? bytes : "more than " + max) + " bytes";
            String text = Checks.text("request body", size, "at most " + max + " bytes");
            return Optional.of(new ApiResponse(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, text));
        }
        Optional<ApiResponse> badKey = reserved == 0 ? api.refusalOfKey(head) : Optional.empty();
        if (badKey.isPresent()) {
            return badKey;
        }
        if (!budget.take(bytes - reserved)) {
            String text = "this node is receiving " + budget.max() + " bytes of large API requests; retry shortly";
            return Optional.of(new ApiResponse(HttpResponseStatus.SERVICE_UNAVAILABLE, text));
        }
        reserved = bytes;
        return Optional.empty();
    }

    private void release() {
        budget.giveBack(reserved);
        reserved = 0;
        request = null;
    }
}
