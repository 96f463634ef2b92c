package dev.skein.server.gateway.console.api;

import dev.skein.proto.client.v1.DescribeRoomRequest;
import dev.skein.proto.client.v1.ListParticipantsRequest;
import dev.skein.proto.client.v1.ListParticipantsResponse;
import dev.skein.proto.client.v1.Room;
import dev.skein.server.messaging.room.RoomReads;
import dev.skein.server.peer.Requester;
import dev.skein.wire.RoomChanges;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads a room and its participants. Needs the permission {@code history}. Thread-safe. */
record ParticipantReads(RoomReads ofNode) {

    private static final int PAGE_PARTICIPANTS = 50;
    private static final int SEARCHED_PARTICIPANTS = 1_000;

    CompletableFuture<ObjectNode> room(Arguments arguments, Operator operator) {
        Requester requester = operator.requester();
        DescribeRoomRequest request = DescribeRoomRequest.newBuilder()
                .setChannel(operator.readable(arguments))
                .setUser(Objects.requireNonNullElse(requester.participant(), ""))
                .build();
        return ofNode.onBehalfOf(requester).describe(request).thenApply(described -> json(described.getRoom()));
    }

    /** The page {@code after} a name, of the participants or of the {@code banned} users. With a {@code search}, it has those of a larger page whose name contains it. */
    CompletableFuture<ObjectNode> page(Arguments arguments, Operator operator) {
        String part = arguments.text("search").strip().toLowerCase(Locale.ROOT);
        int limit = part.isEmpty() ? PAGE_PARTICIPANTS : SEARCHED_PARTICIPANTS;
        ListParticipantsRequest request = ListParticipantsRequest.newBuilder()
                .setChannel(operator.readable(arguments))
                .setAfter(arguments.text("after"))
                .setBanned(arguments.flag("banned"))
                .setLimit(limit)
                .build();
        return ofNode.onBehalfOf(operator.requester())
                .participants(request, limit)
                .thenApply(page -> json(page, part));
    }

    private static ObjectNode json(Room room) {
        return MessageJson.object()
                .put("open", room.getOpen())
                .put("hideHistory", room.getHideHistory())
                .put("direct", room.getDirect())
                .put("description", room.getDescription())
                .put("participants", room.getParticipants());
    }

    private static ObjectNode json(ListParticipantsResponse page, String part) {
        ObjectNode json = MessageJson.object().put("next", page.getNext().isEmpty() ? null : page.getNext());
        ArrayNode participants = json.putArray("participants");
        page.getParticipantsList().stream()
                .filter(participant ->
                        participant.getUser().toLowerCase(Locale.ROOT).contains(part))
                .forEach(participant -> participants
                        .addObject()
                        .put("user", participant.getUser())
                        .put("role", RoomChanges.word(participant.getRole()))
                        .put("joinedSerial", participant.getJoinedSerial())
                        .put("mutedUntilMs", participant.getMutedUntilMs())
                        .put("read", participant.getRead()));
        return json;
    }
}
