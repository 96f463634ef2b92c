package dev.skein.systemtests.faults.participants;

import dev.skein.local.check.ParticipationHolds.Origin;
import dev.skein.local.check.ParticipationHolds.Way;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A user at the HTTP feed {@code /events} or {@code /poll}, with one request for each room. Thread-safe. */
final class FeedReader implements Reader {

    static final String EVENTS = "/events";
    static final String POLL = "/poll";

    private static final ObjectMapper JSON = new ObjectMapper();

    /** For the status line. A poll waits up to 25 s. */
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    private final Origin origin;
    private final HttpClient http;
    private final URI feed;
    private final String token;
    private final Recorder recorder;
    private final Map<String, String> positions = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<?>> requests = new HashMap<>();
    private volatile @Nullable JacksonException malformed;
    private boolean closed;

    FeedReader(String user, HttpClient http, URI feed, String token, Recorder recorder) {
        this.origin = new Origin(user, feed.getPath(), Set.of(Way.SUBSCRIPTION));
        this.http = http;
        this.feed = feed;
        this.token = token;
        this.recorder = recorder;
    }

    @Override
    public Origin origin() {
        return origin;
    }

    /** @throws IllegalStateException if an earlier response was malformed, because its messages went unchecked */
    @Override
    public void follow(String room) {
        if (malformed != null) {
            throw new IllegalStateException("a response to " + origin + " is not JSON", malformed);
        }
        request(room);
    }

    /** A successful poll is followed by the next at once. After anything else, {@link #follow} starts again. */
    private synchronized void request(String room) {
        CompletableFuture<?> running = requests.get(room);
        if (closed || (running != null && !running.isDone())) {
            return;
        }
        String after = positions.containsKey(room) ? "&after=" + positions.get(room) : "";
        boolean polls = origin.port().equals(POLL);
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(feed + "?channel=" + room + after + (polls ? "" : "&envelope=true")))
                .header("Authorization", "Bearer " + token)
                .timeout(TIMEOUT)
                .build();
        var sent = http.sendAsync(request, HttpResponse.BodyHandlers.fromLineSubscriber(new Lines(room)));
        requests.put(room, sent);
        var _ = sent.thenAccept(response -> {
            if (polls && response.statusCode() == 200) {
                request(room);
            }
        });
    }

    @Override
    public synchronized void close() {
        closed = true;
        requests.values().forEach(request -> request.cancel(true));
    }

    /** Reads one response: a stream of events, or else a poll's result or a refusal in a single line. */
    private final class Lines implements Flow.Subscriber<String> {

        private final String room;
        private final Map<String, String> event = new HashMap<>();

        Lines(String room) {
            this.room = room;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(String line) {
            try {
                if (line.startsWith("{")) {
                    polled(JSON.readTree(line));
                } else if (line.isEmpty()) {
                    dispatch();
                } else {
                    String[] field = line.split(": ?", 2);
                    event.put(field[0], field[field.length - 1]);
                    noteRefusal(line);
                }
            } catch (JacksonException failure) {
                malformed = failure;
            }
        }

        private void polled(JsonNode result) {
            result.path("messages").forEach(this::delivered);
            positions.put(room, result.path("position").asString());
        }

        private void dispatch() {
            String name = event.getOrDefault("event", "message");
            String data = event.getOrDefault("data", "");
            if (name.equals("refused")) {
                noteRefusal(data);
            } else if (name.equals("change") || (name.equals("message") && !data.isEmpty())) {
                delivered(JSON.readTree(data));
            }
            if (event.containsKey("id")) {
                positions.put(room, event.get("id"));
            }
            event.clear();
        }

        private void delivered(JsonNode envelope) {
            recorder.delivered(
                    origin,
                    room,
                    envelope.path("offset").asLong(),
                    envelope.path("data").toString());
        }

        private void noteRefusal(String text) {
            if (text.startsWith("NOT_PARTICIPANT:")) {
                recorder.refused(origin, Way.SUBSCRIPTION, "");
            }
        }

        /** Faults break connections. The request has then ended, and is repeated. */
        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onComplete() {}
    }
}
