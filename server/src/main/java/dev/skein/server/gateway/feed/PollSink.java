package dev.skein.server.gateway.feed;

import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.TailMessage;
import dev.skein.server.gateway.feed.Feed.FeedPosition;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.wire.Errors;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * One answer of long polling: what comes first after a position, or the same position when nothing came in time. An object: {@code position} to
 * ask with next; {@code messages}, each with {@code offset}, {@code time} in milliseconds since 1970, and {@code data} or, when the payload
 * is no JSON, {@code b64data}; {@code gap} with {@code first}, {@code last} and {@code cause}; {@code reset} when the position was of another history.
 */
final class PollSink implements Feed.Sink {

    static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(25);

    private static final JsonFactory JSON =
            JsonFactory.builderWithJackson2Defaults().build();

    /** Takes the one answer. */
    interface Answer {
        void send(HttpResponseStatus status, String text);
    }

    private final Answer answer;
    private final boolean waits;
    private final long dueNanos;
    /** Null until the client or the subscription has supplied one. */
    private @Nullable FeedPosition position;

    private boolean reset;
    private @Nullable Feed feed;
    private boolean answered;

    /**
     * An answer.
     *
     * @param after where the client is; one without is told the present one
     */
    PollSink(Answer answer, Optional<FeedPosition> after, TimeSource time) {
        this.answer = answer;
        this.waits = after.isPresent();
        this.position = after.orElse(null);
        this.dueNanos = time.nanoTime() + WAIT_NANOS;
    }

    void attach(Feed opened) {
        feed = opened;
    }

    @Override
    public boolean isReady() {
        return !answered;
    }

    @Override
    public boolean needsRecovery() {
        return true;
    }

    @Override
    public void begins(FeedPosition begins) {
        position = begins;
        if (!waits || reset) {
            answer(out -> {});
        }
    }

    @Override
    public void messages(long epoch, List<TailMessage> messages) {
        position = new FeedPosition(epoch, messages.get(messages.size() - 1).serial());
        answer(out -> {
            out.writeArrayPropertyStart("messages");
            for (TailMessage each : messages) {
                FeedMessages.write(out, each, epoch);
            }
            out.writeEndArray();
        });
    }

    @Override
    public void gap(long epoch, long first, long last, GapCause cause) {
        position = new FeedPosition(epoch, last);
        answer(out -> {
            out.writeObjectPropertyStart("gap");
            out.writeNumberProperty("first", first);
            out.writeNumberProperty("last", last);
            out.writeStringProperty("cause", Publications.word(cause));
            out.writeEndObject();
        });
    }

    @Override
    public void reset() {
        reset = true;
    }

    @Override
    public void tick(long nowNanos) {
        if (nowNanos - dueNanos > 0) {
            answer(out -> {});
        }
    }

    @Override
    public void refused(Error error) {
        if (!answered) {
            answered = true;
            answer.send(EventResponse.status(error), Errors.shortName(error.getReason()) + ": " + error.getText());
        }
    }

    @Override
    public void ended() {
        answer(out -> {});
    }

    private interface Fields {
        void write(JsonGenerator out);
    }

    private void answer(Fields fields) {
        if (answered) {
            return;
        }
        if (position == null) {
            if (feed != null) {
                feed.end();
            }
            refused(Errors.of(Reason.REASON_NO_LEADER, "the channel's position is not known yet; poll again"));
            return;
        }
        answered = true;
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            out.writeStartObject();
            out.writeStringProperty("position", position.toString());
            if (reset) {
                out.writeBooleanProperty("reset", true);
            }
            fields.write(out);
            out.writeEndObject();
        }
        if (feed != null) {
            feed.end();
        }
        answer.send(HttpResponseStatus.OK, text.toString());
    }
}
