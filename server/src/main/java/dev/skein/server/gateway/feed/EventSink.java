package dev.skein.server.gateway.feed;

import com.google.protobuf.ByteString;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.TailMessage;
import dev.skein.server.gateway.feed.Feed.FeedPosition;
import dev.skein.server.gateway.http.EndlessResponse;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.protocol.Publications;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A channel as {@code text/event-stream} for any EventSource: each message an event whose id is its position, so that a browser that
 * connects again says by itself where it was. A payload that isn't text is an event {@code base64}; what will never come an event {@code gap}, a
 * position of another history an event {@code reset}, a refusal an event {@code refused}. A change is an event
 * {@code change}, so that a page that knows no changes does not show it as a new message.
 */
final class EventSink implements Feed.Sink, EndlessResponse.Writer {

    private static final Pattern LINE_END = Pattern.compile("\r\n|\r|\n");
    private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(EdgeLimits.PING_SECONDS);

    /** How long the status line waits for the subscription's outcome. A proxy's 504 would stop the EventSource. */
    private static final long STATUS_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    private final EventResponse response;
    private final TimeSource time;
    private final boolean asJson;
    private @Nullable Feed feed;
    private long saidNanos;
    private long readyNanos;

    /** @param asJson whether messages come as {@link FeedMessages}, and not as bare payloads */
    EventSink(EventResponse response, TimeSource time, boolean asJson) {
        this.asJson = asJson;
        this.response = response;
        this.time = time;
        saidNanos = time.nanoTime();
        readyNanos = saidNanos;
    }

    void attach(Feed opened) {
        feed = opened;
        response.attach(this);
    }

    @Override
    public boolean isReady() {
        return response.isReady();
    }

    @Override
    public boolean needsRecovery() {
        return false;
    }

    @Override
    public void begins(FeedPosition position) {
        say("id: " + position + "\nevent: open\ndata: {}\n\n");
    }

    @Override
    public void messages(long epoch, List<TailMessage> messages) {
        StringBuilder events = new StringBuilder();
        for (TailMessage each : messages) {
            event(events, epoch, each);
        }
        say(events.toString());
    }

    private void event(StringBuilder events, long epoch, TailMessage message) {
        events.append("id: ").append(new FeedPosition(epoch, message.serial())).append('\n');
        MessageBody body = message.stored().getBody();
        ByteString payload = body.getPayload();
        if (body.hasChange() || asJson) {
            data(events.append(body.hasChange() ? "event: change\n" : ""), FeedMessages.text(message, epoch));
        } else if (isText(payload)) {
            data(events, payload.toStringUtf8());
        } else {
            events.append("event: base64\ndata: ")
                    .append(Base64.getEncoder().encodeToString(payload.toByteArray()))
                    .append('\n');
        }
        events.append('\n');
    }

    private static void data(StringBuilder events, String text) {
        for (String line : LINE_END.split(text, -1)) {
            events.append("data: ").append(line).append('\n');
        }
    }

    /** The format turns CR and CR LF into LF. That keeps the meaning of JSON, but would alter any other text. */
    private static boolean isText(ByteString payload) {
        return payload.isValidUtf8()
                && (payload.toStringUtf8().indexOf('\r') < 0 || Codecs.JSON.carries(payload.toByteArray()));
    }

    @Override
    public void gap(long epoch, long first, long last, GapCause cause) {
        say("id: " + new FeedPosition(epoch, last) + "\nevent: gap\ndata: {\"first\":" + first + ",\"last\":" + last
                + ",\"cause\":\"" + Publications.word(cause) + "\"}\n\n");
    }

    @Override
    public void reset() {
        say("event: reset\ndata: {}\n\n");
    }

    @Override
    public void tick(long nowNanos) {
        Feed present = feed;
        if (response.isReady() || present == null || !present.isHeldUp()) {
            readyNanos = nowNanos;
        }
        if (present != null && nowNanos - readyNanos > EdgeLimits.STALL_NANOS_MAX) {
            present.close(Farewell.SLOW);
        } else if (nowNanos - saidNanos > (response.hasBegun() ? PING_NANOS : STATUS_NANOS_MAX)) {
            say(":\n\n");
        }
    }

    @Override
    public void refused(Error error) {
        response.refuse(error);
    }

    @Override
    public void ended() {
        response.end();
    }

    @Override
    public void ready() {
        readyNanos = time.nanoTime();
        if (feed != null) {
            feed.ready();
        }
    }

    @Override
    public void gone() {
        if (feed != null) {
            feed.end();
        }
    }

    private void say(String text) {
        saidNanos = time.nanoTime();
        response.write(text);
    }
}
