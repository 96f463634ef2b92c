package dev.skein.systemtests.model.readers;

import static dev.skein.systemtests.model.nodes.Calls.await;

import dev.skein.client.ChannelExtent;
import dev.skein.systemtests.model.nodes.Node;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Reads one channel over each HTTP route of a node's gateway.
 *
 * @param lastAssigned where live reads end. The extent may end at the floor of forgotten channels, which a node that
 *     follows the channel already reports only with the next message
 */
record HttpReads(Node node, String token, String channel, ChannelExtent extent, long lastAssigned) {

    static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    static final ObjectMapper JSON = new ObjectMapper();

    List<Seen> events() throws IOException {
        Transcript transcript = new Transcript(channel, 0);
        HttpResponse<Stream<String>> response =
                await(HTTP.sendAsync(feed("/events", 0).build(), HttpResponse.BodyHandlers.ofLines()));
        try (Stream<String> body = response.body()) {
            Iterator<String> lines = body.iterator();
            while (transcript.position() < lastAssigned) {
                Map<String, String> event = nextEvent(lines);
                String data = event.getOrDefault("data", "");
                switch (event.getOrDefault("event", event.containsKey("data") ? "message" : "none")) {
                    case "open" -> {}
                    case "gap" -> gap(transcript, JSON.readTree(data));
                    case "change" -> message(transcript, JSON.readTree(data));
                    case "message" ->
                        transcript.message(
                                Long.parseLong(event.getOrDefault("id", "").replaceFirst(".*\\.", "")), data);
                    default -> throw new IOException("event: " + event + " (expected: a message or a gap)");
                }
            }
        }
        return transcript.messages();
    }

    private static Map<String, String> nextEvent(Iterator<String> lines) {
        Map<String, String> fields = new HashMap<>();
        for (String line = lines.next(); !line.isEmpty(); line = lines.next()) {
            String[] field = line.split(": ?", 2);
            fields.put(field[0], field[1]);
        }
        return fields.keySet().equals(Set.of("retry")) ? nextEvent(lines) : fields;
    }

    List<Seen> poll() throws IOException {
        Transcript transcript = new Transcript(channel, 0);
        while (transcript.position() < lastAssigned) {
            JsonNode response = send(feed("/poll", transcript.position()));
            if (response.has("gap")) {
                gap(transcript, response.path("gap"));
            } else {
                response.required("messages").forEach(each -> message(transcript, each));
            }
        }
        return transcript.messages();
    }

    List<Seen> serverApi() throws IOException {
        List<Seen> messages = new ArrayList<>();
        JsonNode result =
                post("/api/history", Map.of("channel", channel, "limit", 1_000)).required("result");
        for (JsonNode each : result.path("publications")) {
            messages.add(new Seen(
                    channel, each.path("offset").asLong(), each.path("data").toString()));
        }
        return messages;
    }

    List<Seen> console() throws IOException {
        List<Seen> messages = new ArrayList<>();
        for (long from = extent.lastSerial(); from > 0; ) {
            JsonNode rows = post("/console/api/messages", Map.of("channel", channel, "from", from))
                    .required("rows");
            from = 0;
            for (JsonNode row : rows) {
                from = row.path(row.has("gap") ? "first" : "serial").asLong() - 1;
                if (!row.has("gap")) {
                    messages.add(
                            0,
                            new Seen(channel, from + 1, row.at("/payload/text").asString()));
                }
            }
        }
        return messages;
    }

    /** The epoch as the gateway writes it. */
    String epoch() {
        return Long.toUnsignedString(extent.epoch(), Character.MAX_RADIX);
    }

    private static void message(Transcript transcript, JsonNode message) {
        transcript.message(message.path("offset").asLong(), message.path("data").toString());
    }

    private static void gap(Transcript transcript, JsonNode gap) {
        transcript.cover(gap.path("first").asLong(), gap.path("last").asLong());
    }

    private HttpRequest.Builder feed(String path, long after) {
        return request(path + "?channel=" + channel + "&after=" + epoch() + "." + after + "&token=" + token);
    }

    private JsonNode post(String path, Map<String, Object> body) throws IOException {
        return send(request(path)
                .header("Authorization", "apikey " + Node.ROOT_KEY)
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body))));
    }

    private HttpRequest.Builder request(String target) {
        return HttpRequest.newBuilder(URI.create("http://" + node.gateway() + target));
    }

    private static JsonNode send(HttpRequest.Builder request) throws IOException {
        HttpResponse<String> response = await(HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()));
        if (response.statusCode() != 200) {
            throw new IOException("status: " + response.statusCode() + " (expected: 200); " + response.body());
        }
        return JSON.readTree(response.body());
    }
}
