package dev.skein.compatibility.stored;

import static dev.skein.core.testing.Eventually.eventually;

import dev.skein.client.Change;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomRole;
import dev.skein.client.SkeinClient;
import dev.skein.proto.admin.v1.CreateNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.RoomOptions;
import dev.skein.proto.admin.v1.SurvivalGoal;
import java.time.Duration;
import java.util.List;

/** Writes a namespace with participants: every role and setting, a mute, a ban, a removal and direct conversations. */
record FixtureRooms(FixtureCluster cluster, SkeinClient client) {
    static final List<String> USERS = List.of("ada", "bo", "cy", "di");

    private static final String NAMESPACE = "private";
    private static final String EARLY = NAMESPACE + ":early";

    void writeToSnapshot() {
        NamespaceSpec.Builder spec = NamespaceSpec.newBuilder()
                .setName(NAMESPACE)
                .setShards(1)
                .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)
                .setChanges(true)
                .setRooms(RoomOptions.newBuilder().setParticipants(true));
        cluster.first()
                .admin()
                .createNamespace(
                        CreateNamespaceRequest.newBuilder().setSpec(spec).build());
        eventually(() -> FixtureTraffic.shardOf(cluster.first(), EARLY));
        cluster.awaitLeaders();
        fill(EARLY, "bo");
    }

    void writeToLog() {
        change("ada", EARLY, RoomChange.setRole("bo", RoomRole.OWNER));
        change("di", EARLY, RoomChange.join());
        fill(NAMESPACE + ":late", "cy");
    }

    private void fill(String room, String partner) {
        change("ada", room, RoomChange.create().withOpen(true).withDescription("{\"topic\":\"plans\"}"));
        change("ada", room, RoomChange.add("bo", RoomRole.MODERATOR));
        change("di", room, RoomChange.join());
        long first = send("ada", room, OutgoingMessage.of("before cy"));
        send("bo", room, OutgoingMessage.ofChange(Change.read(first)));
        change("ada", room, RoomChange.update().withHideHistory(true));
        change("bo", room, RoomChange.add("cy"));
        change("bo", room, RoomChange.mute("cy", Duration.ofDays(20)));
        change("bo", room, RoomChange.remove("di"));
        change("bo", room, RoomChange.ban("ed"));
        send("bo", room, OutgoingMessage.of("after cy"));
        change("ada", room, RoomChange.markUnread());

        String direct =
                client.rooms().forUser("ada").openDirect(NAMESPACE, partner).join();
        send(partner, direct, OutgoingMessage.of("between us"));
    }

    private void change(String user, String room, RoomChange change) {
        client.rooms().forUser(user).change(room, change).join();
    }

    private long send(String user, String room, OutgoingMessage message) {
        return client.publish(room, message.withUser(user)).join().serial();
    }
}
