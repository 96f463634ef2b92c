package dev.skein.benchmarks.audience;

import dev.skein.client.FoldedMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** The newest messages that one viewer has of one room, with a hash in place of each text. Owned by the event loop. */
public final class Transcript {
    /** How many messages two transcripts are compared by. Fewer than a page, since some are deleted. */
    private static final int COMPARED = 20;

    static final int PAGE = 50;

    private static final class Row {
        final Map<String, Long> reactions = new TreeMap<>();
        int text;

        /** The reactions come from a page or an outline at this position. */
        long counted;

        Row(String text, long counted) {
            this.text = text.hashCode();
            this.counted = counted;
        }

        void set(String reaction, long count) {
            if (count == 0) {
                reactions.remove(reaction);
            } else {
                reactions.put(reaction, count);
            }
        }
    }

    private final TreeMap<Long, Row> rows = new TreeMap<>();

    /** The digest that a viewer with these messages must have. */
    public static int digestOf(List<FoldedMessage> page) {
        Transcript transcript = new Transcript();
        for (FoldedMessage message : page) {
            Row row = new Row(message.text(), 0);
            message.reactions().forEach(total -> row.set(total.reaction(), total.count()));
            transcript.rows.put(message.serial(), row);
        }
        return transcript.digest();
    }

    int digest() {
        return rows.descendingMap().entrySet().stream()
                .limit(COMPARED)
                .map(each -> Objects.hash(each.getKey(), each.getValue().text, each.getValue().reactions))
                .toList()
                .hashCode();
    }

    /** 0 without messages. */
    long newest() {
        return rows.isEmpty() ? 0 : rows.lastKey();
    }

    void replace(JsonNode page) {
        rows.clear();
        for (JsonNode message : page.path("publications")) {
            Row row =
                    new Row(message.path("data").toString(), page.path("offset").asLong());
            message.path("reactions")
                    .forEach(total -> row.set(
                            total.path("reaction").asString(),
                            total.path("count").asLong()));
            rows.put(message.path("offset").asLong(), row);
        }
    }

    /** A message, an edit or a deletion, or a reaction of a subscription that is not summarised. */
    void apply(JsonNode publication) {
        long serial = publication.path("offset").asLong();
        JsonNode tags = publication.path("tags");
        long target = tags.path("skein-edge-target").asLong();
        String kind = tags.path("skein-edge-change").asString();
        Row row = rows.get(target);
        if (kind.isEmpty()) {
            rows.putIfAbsent(serial, new Row(publication.path("data").toString(), serial));
            if (rows.size() > PAGE) {
                rows.pollFirstEntry();
            }
        } else if (kind.equals("delete")) {
            rows.remove(target);
        } else if (row != null && kind.equals("edit")) {
            row.text = publication.path("data").toString().hashCode();
        } else if (row != null && kind.equals("react") && serial > row.counted) {
            row.counted = serial;
            row.reactions.merge(tags.path("skein-edge-reaction").asString(), 1L, Long::sum);
        }
    }

    void summarise(JsonNode summary) {
        summary.path("removed")
                .forEach(range -> rows.subMap(
                                range.path("first").asLong(),
                                true,
                                range.path("last").asLong(),
                                true)
                        .clear());
        for (JsonNode totals : summary.path("totals")) {
            Row row = rows.get(totals.path("offset").asLong());
            if (row != null && summary.path("totals_offset").asLong() > row.counted) {
                setAll(row, totals);
            }
        }
    }

    /** Takes an outline, except for the totals that a later summary has brought meanwhile. */
    void correct(JsonNode page, List<JsonNode> summariesSince) {
        long position = page.path("offset").asLong();
        Set<Long> present = new HashSet<>();
        for (JsonNode outline : page.path("outlines")) {
            present.add(outline.path("offset").asLong());
            Row row = rows.get(outline.path("offset").asLong());
            if (row != null) {
                row.counted = position;
                row.reactions.clear();
                setAll(row, outline);
            }
        }
        rows.headMap(position, true).keySet().retainAll(present);
        summariesSince.forEach(this::summarise);
    }

    private static void setAll(Row row, JsonNode outline) {
        outline.path("reactions")
                .properties()
                .forEach(total -> row.set(total.getKey(), total.getValue().asLong()));
    }
}
