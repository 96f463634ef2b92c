package dev.skein.server.gateway.console.api;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.Start;
import dev.skein.proto.client.v1.Subscribe;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.TailMessage;
import dev.skein.server.access.Caller;
import dev.skein.server.messaging.fanout.Fanout;
import dev.skein.server.messaging.fanout.Outlet;
import dev.skein.server.messaging.fanout.Pump;
import dev.skein.server.messaging.fanout.Subscription;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends a channel's new messages to one page. A channel can be faster than a browser, so a tail that uses up its credit
 * for a second jumps to the newest messages, and reports the serials that it skipped.
 *
 * <p>Each event is a JSON object with {@code rows}, oldest first, which is empty in a heartbeat. The last event may
 * instead have {@code error}, or {@code reset} if the channel has a new epoch. Owned by the loop of its connection.
 */
public final class LiveTail implements Outlet {

    /** The page's connection. Called on the tail's loop; never blocks. */
    public interface Sink {

        /** Whether the connection takes more. When that becomes true again, call {@link LiveTail#resume}. */
        boolean isReady();

        void send(String event);

        void end();
    }

    private static final int MESSAGES_PER_TICK = 200;
    private static final int MESSAGES_AFTER_JUMP = 100;
    private static final long TICK_MILLIS = 1_000;

    private final Fanout fanout;
    private final Loop loop;
    private final Operator operator;
    private final String channel;
    private final Sink sink;
    private final Pump pump;
    private final Runnable onClose;

    private @Nullable Subscription subscription;
    private long epoch;

    /** The page has a row for every serial up to this one; negative before the start. */
    private long sent = -1;

    private int credit;
    private boolean closed;

    LiveTail(
            Fanout fanout,
            Loop loop,
            Operator operator,
            String channel,
            Function<LiveTail, Sink> sink,
            Runnable onClose) {
        this.fanout = fanout;
        this.loop = loop;
        this.operator = operator;
        this.channel = channel;
        this.onClose = onClose;
        this.sink = sink.apply(this);
        this.pump = fanout.pump(loop, this.sink::isReady);
    }

    void start(Start start) {
        subscribe(start);
        loop.schedule(TICK_MILLIS, this::tick);
    }

    /** The connection takes more. */
    public void resume() {
        pump.go();
    }

    /** Ends the tail. Repeating it has no effect. */
    public void close() {
        if (!closed) {
            closed = true;
            unsubscribe();
            pump.close();
            onClose.run();
            sink.end();
        }
    }

    private void subscribe(Start start) {
        credit = MESSAGES_PER_TICK;
        Subscribe request = Subscribe.newBuilder()
                .setSubscriptionId(1)
                .setChannel(channel)
                .setStart(start)
                .setDemand(credit)
                .build();
        subscription = fanout.open(request, loop, this, this::fail);
    }

    private void unsubscribe() {
        if (subscription != null) {
            subscription.close();
            pump.forget(subscription);
            subscription = null;
        }
    }

    private void tick() {
        Error revoked = operator.denial(Caller::problem);
        if (revoked != null) {
            fail(revoked);
        }
        if (closed) {
            return;
        }
        loop.schedule(TICK_MILLIS, this::tick);
        if (sink.isReady()) {
            send(List.of());
            renewCredit();
        }
    }

    private void renewCredit() {
        if (credit <= 0) {
            unsubscribe();
            subscribe(Start.newBuilder().setLast(MESSAGES_AFTER_JUMP).build());
        } else if (subscription != null && credit < MESSAGES_PER_TICK) {
            int used = MESSAGES_PER_TICK - credit;
            credit = MESSAGES_PER_TICK;
            subscription.demand(used);
        }
    }

    @Override
    public @Nullable String participant() {
        return operator.requester().participant();
    }

    @Override
    public void started(Subscription source, long startEpoch, long serial, long lastSerial) {
        if (epoch != 0 && startEpoch != epoch) {
            reset();
            return;
        }
        epoch = startEpoch;
        boolean skipped = sent >= 0 && serial > sent;
        send(skipped ? List.of(MessageJson.gap(sent + 1, serial, "skipped")) : List.of());
        sent = Math.max(sent, serial);
    }

    @Override
    public void messages(Subscription source, long messageEpoch, List<TailMessage> messages) {
        epoch = messageEpoch;
        credit -= messages.size();
        // A jump can land before what was sent.
        long known = sent;
        send(messages.stream()
                .filter(message -> message.serial() > known || (message.ephemeral() && message.serial() == known))
                .map(MessageJson::preview)
                .toList());
        sent = Math.max(sent, messages.getLast().serial());
    }

    @Override
    public void gap(Subscription source, long gapEpoch, long first, long last, GapCause cause) {
        if (cause == GapCause.GAP_CAUSE_NEW_EPOCH) {
            reset();
        } else if (last > sent) {
            send(List.of(MessageJson.gap(Math.max(first, sent + 1), last, cause)));
            sent = last;
        }
    }

    @Override
    public void continued(Subscription source, long newEpoch, long serial) {
        reset();
    }

    @Override
    public void caughtUp(Subscription source, long presentEpoch, long serial) {}

    @Override
    public void wantsToSend(Subscription source) {
        pump.add(source);
    }

    @Override
    public void ended(Subscription source, @Nullable Error error) {
        if (error != null) {
            switch (error.getReason()) {
                case REASON_WRONG_EPOCH, REASON_POSITION_LOST, REASON_FUTURE_POSITION -> reset();
                default -> fail(error);
            }
        }
    }

    private void send(List<ObjectNode> rows) {
        ObjectNode event = MessageJson.object().put("epoch", Long.toUnsignedString(epoch));
        event.putArray("rows").addAll(rows);
        send(event);
    }

    private void reset() {
        send(MessageJson.object().put("reset", true));
        close();
    }

    private void fail(Error error) {
        send(MessageJson.object().put("error", Errors.shortName(error.getReason()) + ": " + error.getText()));
        close();
    }

    private void send(ObjectNode event) {
        if (!closed) {
            sink.send(event.toString());
        }
    }
}
