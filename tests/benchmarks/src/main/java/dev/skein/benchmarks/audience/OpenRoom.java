package dev.skein.benchmarks.audience;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Keeps one room open for one viewer, with the requests that {@code openRoom} of client-js makes. */
final class OpenRoom {
    private static final int BEHIND_MAX = 1_000;
    private static final int OUTLINE = 64;

    final String channel;
    final Transcript transcript = new Transcript();

    private final Viewer viewer;
    private String epoch = "";
    private long offset;
    private boolean live;
    private boolean outdated;
    private long viewers;

    /** The summaries since an outline was requested; null if none is awaited. */
    private @Nullable List<JsonNode> sinceOutline;

    OpenRoom(Viewer viewer, String channel) {
        this.viewer = viewer;
        this.channel = channel;
    }

    boolean isOpen() {
        return live && sinceOutline == null;
    }

    long viewers() {
        return viewers;
    }

    void connected() {
        if (epoch.isEmpty()) {
            viewer.read(request(",\"limit\":" + Transcript.PAGE + ",\"local\":true"), page -> {
                transcript.replace(page);
                epoch = page.path("epoch").asString();
                offset = page.path("offset").asLong();
                subscribe();
            });
        } else {
            subscribe();
        }
    }

    void disconnected() {
        live = false;
        sinceOutline = null;
    }

    /** The next connection opens it anew, as after a page load. */
    void forget() {
        epoch = "";
    }

    private void subscribe() {
        String more = ",\"recoverable\":true,\"recover\":true,\"epoch\":\"" + epoch + "\",\"offset\":" + offset
                + ",\"skein_summaries\":{\"count_viewers\":true,\"behind_max\":" + BEHIND_MAX + "}";
        viewer.subscribe(request(more), result -> {
            live = result.path("recovered").asBoolean();
            if (!live) {
                jump();
            }
        });
    }

    private void jump() {
        viewer.counts().jumps++;
        forget();
        viewer.unsubscribe(request(""), this::connected);
    }

    void pushed(JsonNode push) {
        JsonNode publication = push.path("pub");
        if (!live) {
            return;
        } else if (push.has("unsubscribe")) {
            live = false;
            subscribe();
        } else if (publication.has("skein_summary")) {
            summarised(publication.get("skein_summary"));
        } else if (publication.has("offset")) {
            viewer.counts().delivered(publication, publication.get("offset").asLong() <= offset);
            offset = publication.get("offset").asLong();
            transcript.apply(publication);
        }
    }

    private void summarised(JsonNode summary) {
        offset = Math.max(offset, summary.path("offset").asLong());
        viewers = summary.path("viewers").asLong(viewers);
        outdated |= summary.path("outdated").asBoolean();
        transcript.summarise(summary);
        if (sinceOutline != null) {
            sinceOutline.add(summary);
        }
        refresh();
    }

    private void refresh() {
        if (outdated && sinceOutline == null) {
            outdated = false;
            List<JsonNode> since = new ArrayList<>();
            sinceOutline = since;
            viewer.read(request(",\"outline\":true,\"limit\":" + OUTLINE), outline -> {
                transcript.correct(outline, since);
                sinceOutline = null;
                refresh();
            });
        }
    }

    String request(String more) {
        return "{\"channel\":\"" + channel + "\"" + more + "}";
    }
}
