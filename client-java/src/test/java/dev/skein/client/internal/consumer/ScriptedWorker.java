package dev.skein.client.internal.consumer;

import dev.skein.client.ConsumeOptions;
import dev.skein.client.Delivery;
import dev.skein.client.DeliveryHandler;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.Worker;
import dev.skein.client.internal.core.Counters;
import dev.skein.client.internal.core.StreamLink;
import dev.skein.client.internal.core.Timers;
import dev.skein.proto.client.v1.ConsumeRequest;
import dev.skein.proto.client.v1.ConsumeResponse;
import dev.skein.proto.client.v1.Deliveries;
import dev.skein.proto.client.v1.GroupJoined;
import dev.skein.proto.client.v1.Pong;
import dev.skein.proto.client.v1.Revoked;
import dev.skein.proto.client.v1.Settle;
import dev.skein.proto.client.v1.Settled;
import dev.skein.proto.client.v1.StoredMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A worker on one thread and a manual clock, whose server is played by the test. Leases last three seconds. */
final class ScriptedWorker {
    final List<Stream> streams = new ArrayList<>();
    final List<Delivery> deliveries = new ArrayList<>();
    final List<OutgoingMessage> outputs = new ArrayList<>();
    final List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
    final Workers workers;
    final Worker worker;

    /** While set, handler tasks do not run, as if the threads were busy. */
    boolean busy;

    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final Queue<Runnable> handlers = new ArrayDeque<>();
    private long nanos;
    private final Timers timers = new Timers(() -> nanos);

    ScriptedWorker(ConsumeOptions options, DeliveryHandler handler) {
        workers = new Workers(new WorkerContext(
                "test", loop::add, timers, loop::add, new Random(1), new Counters(), this::open, this::publish));
        worker = workers.start("group", options.withExecutor(handlers::add), delivery -> {
            deliveries.add(delivery);
            handler.handle(delivery);
        });
        workers.attached("a:1");
        stream().join();
    }

    Stream stream() {
        return streams.get(streams.size() - 1);
    }

    /** What the handler has seen, such as {@code a1}: the channel's name and the serial. */
    List<String> handled() {
        return deliveries.stream()
                .map(delivery -> delivery.message().channel().substring(2)
                        + delivery.message().serial())
                .toList();
    }

    /** Runs everything that is due, including a lingering batch. */
    void run() {
        for (int i = 0; i < 3; i++) {
            while (!loop.isEmpty() || (!busy && !handlers.isEmpty())) {
                (loop.isEmpty() ? handlers : loop).remove().run();
            }
            nanos += Duration.ofMillis(1).toNanos();
            timers.runDue();
        }
    }

    /** Time passes while the server sends heartbeats, and confirms whatever it receives. */
    void pass(Duration time) {
        for (long end = nanos + time.toNanos();
                nanos < end;
                nanos += Duration.ofMillis(50).toNanos()) {
            stream().receive(ConsumeResponse.newBuilder().setPong(Pong.getDefaultInstance()));
            stream().answerPings();
            stream().confirm();
        }
    }

    void passSilently(Duration time) {
        for (long end = nanos + time.toNanos();
                nanos < end;
                nanos += Duration.ofMillis(50).toNanos()) {
            run();
        }
    }

    /** Time passes while the process is suspended. */
    void freeze(Duration time) {
        nanos += time.toNanos();
    }

    private Stream open(String endpoint, StreamLink.Events<byte[]> events) {
        streams.add(new Stream(endpoint, events));
        return stream();
    }

    private CompletableFuture<Receipt> publish(String channel, OutgoingMessage output) {
        outputs.add(output);
        receipts.add(new CompletableFuture<>());
        return receipts.get(receipts.size() - 1);
    }

    final class Stream implements StreamLink<ConsumeRequest> {
        final String endpoint;
        final Events<byte[]> events;
        final List<Settle> settles = new ArrayList<>();
        long credit;
        long received;
        boolean finished;
        boolean closed;
        private long lastId;
        private int confirmed;
        private final Queue<Long> pings = new ArrayDeque<>();

        private Stream(String endpoint, Events<byte[]> events) {
            this.endpoint = endpoint;
            this.events = events;
        }

        void join() {
            receive(ConsumeResponse.newBuilder()
                    .setJoined(GroupJoined.newBuilder().setLeaseMs(3_000).setInFlightMax(1_000)));
        }

        /** Delivers messages such as {@code a1}. Their ids count from 1. */
        void deliver(String... messages) {
            Deliveries.Builder frame = Deliveries.newBuilder().setEpoch(1);
            for (String message : messages) {
                frame.addDeliveriesBuilder()
                        .setId(++lastId)
                        .setChannel("n:" + message.charAt(0))
                        .setDeliveryCount(1)
                        .setMessage(StoredMessage.newBuilder().setSerial(Long.parseLong(message.substring(1))));
            }
            credit = Math.max(0, credit - messages.length);
            receive(ConsumeResponse.newBuilder().setDeliveries(frame));
        }

        void revoke(Long... ids) {
            receive(ConsumeResponse.newBuilder().setRevoked(Revoked.newBuilder().addAllIds(List.of(ids))));
        }

        void answerPings() {
            while (!pings.isEmpty()) {
                receive(ConsumeResponse.newBuilder().setPong(Pong.newBuilder().setNonce(pings.remove())));
            }
        }

        void confirm() {
            for (int end = settles.size(); confirmed < end; ) {
                long id = settles.get(confirmed++).getRequestId();
                receive(ConsumeResponse.newBuilder()
                        .setSettled(Settled.newBuilder().setRequestId(id)));
            }
        }

        void receive(ConsumeResponse.Builder frame) {
            events.frame(frame.build().toByteArray());
            run();
        }

        <T> List<T> sent(Function<Settle, List<T>> field) {
            return settles.stream()
                    .flatMap(settle -> field.apply(settle).stream())
                    .toList();
        }

        @Override
        public void send(ConsumeRequest frame) {
            received = Math.max(received, frame.getReceived());
            if (frame.hasPing()) {
                pings.add(frame.getPing().getNonce());
            }
            if (frame.hasSettle() && !finished) {
                settles.add(frame.getSettle());
            }
            credit = frame.getCredit().getWithdraw()
                    ? 0
                    : credit + frame.getCredit().getDeliveries();
        }

        @Override
        public void finish() {
            finished = true;
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
