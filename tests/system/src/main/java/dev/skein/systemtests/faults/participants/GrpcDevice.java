package dev.skein.systemtests.faults.participants;

import com.google.common.collect.Lists;
import dev.skein.client.Change;
import dev.skein.client.Closed;
import dev.skein.client.FoldedMessage;
import dev.skein.client.FoldedQuery;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Mentions;
import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.PublishOptions;
import dev.skein.client.Reason;
import dev.skein.client.RoomListWatch;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.SubscriptionEvent;
import dev.skein.client.Summary;
import dev.skein.client.SummaryListener;
import dev.skein.client.SummaryOptions;
import dev.skein.local.check.ParticipationHolds.Origin;
import dev.skein.local.check.ParticipationHolds.Way;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A user of the Java client. With summaries, they also read folded history in place of the plain one. */
final class GrpcDevice implements Device {

    private final Origin origin;
    private final SkeinClient client;
    private final boolean summarised;
    private final Recorder recorder;
    private final Set<String> subscribed = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> positions = new ConcurrentHashMap<>();
    private @Nullable RoomListWatch watch;

    GrpcDevice(String user, SkeinClient client, boolean summarised, Recorder recorder) {
        this.origin = new Origin(user, summarised ? "summarised gRPC" : "gRPC");
        this.client = client;
        this.summarised = summarised;
        this.recorder = recorder;
    }

    @Override
    public Origin origin() {
        return origin;
    }

    @Override
    public void follow(String room) {
        if (watch == null || watch.ended().isDone()) {
            watch = client.rooms()
                    .watch(
                            RoomTraffic.NAMESPACE,
                            RoomTraffic.ROOMS.size(),
                            update -> update.rooms()
                                    .forEach(listed -> recorder.saw(
                                            origin,
                                            Way.LIST,
                                            listed.room().channel(),
                                            listed.room().position().serial())));
        }
        if (subscribed.add(room)) {
            SubscribeOptions options = SubscribeOptions.fromSerial(positions.getOrDefault(room, 0L) + 1);
            if (summarised) {
                client.subscribeSummarised(room, options, SummaryOptions.defaults(), new Listener(room));
            } else {
                client.subscribe(room, options, new Listener(room));
            }
        }
    }

    @Override
    public void write(String room) {
        String text = recorder.text();
        record(
                client.publish(room, OutgoingMessage.of(text)).thenApply(each -> List.of(each.serial())),
                Way.WRITE,
                room,
                text);
    }

    @Override
    public void type(String room) {
        var _ = client.publish(room, OutgoingMessage.of(recorder.typing(origin, room)), PublishOptions.transientOnly());
    }

    @Override
    public void react(String room) {
        var _ = client.publish(room, OutgoingMessage.ofChange(Change.react(recorder.lastMessage(room), "+1")));
    }

    @Override
    public void read(String room, boolean local) {
        HistoryQuery plain = HistoryQuery.newestFirst(room).withLimit(PAGE);
        FoldedQuery folded = FoldedQuery.newest(room).withLimit(PAGE);
        CompletableFuture<List<Long>> serials = summarised
                ? client.foldedHistory(local ? folded.withLocalRead(0) : folded)
                        .thenApply(page -> Lists.transform(page.messages(), FoldedMessage::serial))
                : client.history(local ? plain.withStaleAllowed() : plain)
                        .thenApply(page -> Lists.transform(page.messages(), Message::serial));
        record(serials, local ? Way.LOCAL_HISTORY : Way.CONFIRMED_HISTORY, room, "");
    }

    @Override
    public void converse(String room) {
        long parent = recorder.lastMessage(room);
        String text = recorder.text();
        OutgoingMessage reply = OutgoingMessage.of(text).withThread(parent).withMentions(Mentions.of(Moderation.OWNER));
        record(client.publish(room, reply).thenApply(each -> List.of(each.serial())), Way.WRITE, room, text);
        FoldedQuery page = FoldedQuery.newest(room).withLimit(PAGE);
        for (FoldedQuery query : List.of(page.withThread(parent), page.withAround(parent), page.withPinned())) {
            record(
                    client.foldedHistory(query)
                            .thenApply(found -> Lists.transform(found.messages(), FoldedMessage::serial)),
                    Way.CONFIRMED_HISTORY,
                    room,
                    "");
        }
    }

    private void record(CompletableFuture<List<Long>> call, Way way, String room, String text) {
        var _ = call.whenComplete((serials, failure) -> {
            if (failure == null) {
                serials.forEach(serial -> recorder.saw(origin, way, room, serial));
            } else if (failure.getCause() instanceof SkeinException cause) {
                failed(cause, way, text);
            }
        });
    }

    private void failed(SkeinException cause, Way way, String text) {
        if (cause.reason() == Reason.NOT_PARTICIPANT && !cause.outcomeUnknown()) {
            recorder.refused(origin, way, text);
        }
    }

    @Override
    public void close() {
        client.close();
    }

    private final class Listener implements SummaryListener {

        private final String room;

        Listener(String room) {
            this.room = room;
        }

        @Override
        public void onEvent(SubscriptionEvent event) {
            if (event instanceof Message message) {
                recorder.delivered(origin, room, message.serial(), message.text());
                positions.merge(room, message.serial(), Math::max);
            } else if (event instanceof Closed closed) {
                closed.cause().ifPresent(cause -> failed(cause, Way.SUBSCRIPTION, ""));
                subscribed.remove(room);
            }
        }

        @Override
        public void onSummary(Summary summary) {
            summary.own().forEach(own -> recorder.saw(origin, Way.SUBSCRIPTION, room, own.serial()));
            summary.roomEvents().forEach(event -> recorder.saw(origin, Way.SUBSCRIPTION, room, event.serial()));
            if (!summary.totals().isEmpty()) {
                recorder.saw(origin, Way.SUBSCRIPTION, room, summary.totalsSerial());
            }
        }
    }
}
