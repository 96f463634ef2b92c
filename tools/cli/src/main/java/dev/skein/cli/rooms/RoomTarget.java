package dev.skein.cli.rooms;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.RoomChangeFormat;
import dev.skein.client.BlockingClient;
import dev.skein.client.Receipt;
import dev.skein.client.Room;
import dev.skein.client.RoomChange;
import dev.skein.client.Rooms;
import dev.skein.client.SkeinClient;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The room that a command reads or changes, and the user in whose name it does so. */
final class RoomTarget {
    static final String CHANNEL = "namespace:name, in a namespace with participants.";

    @Parameters(index = "0", paramLabel = "CHANNEL", description = CHANNEL)
    private String channel = "";

    @Option(
            names = "--as",
            paramLabel = "USER",
            description = "Act as this user, with their role in the room. Default: the user of the token, if any.")
    private @Nullable String user;

    Room describe(ClusterOptions cluster) {
        try (SkeinClient client = cluster.connect()) {
            return BlockingClient.await(rooms(client).describe(channel));
        }
    }

    /** Sends each change after the previous one's receipt, so that the output shows how far a failed command got. */
    void change(ClusterOptions cluster, List<RoomChange> changes) {
        try (SkeinClient client = cluster.connect()) {
            for (RoomChange change : changes) {
                Receipt receipt = BlockingClient.await(rooms(client).change(channel, change));
                Map<String, Object> json = Json.of("channel", channel, "change", RoomChangeFormat.json(change));
                json.putAll(Json.receipt(receipt));
                String outcome = receipt.duplicate() ? "no change" : "serial " + receipt.serial();
                cluster.output().print(json, RoomChangeFormat.text(change) + ": " + outcome);
            }
        }
    }

    private Rooms rooms(SkeinClient client) {
        return user == null ? client.rooms() : client.rooms().forUser(user);
    }
}
