package dev.skein.server;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import dev.skein.proto.admin.v1.EraseUserRequest;
import dev.skein.proto.admin.v1.ErasureGrpc;
import dev.skein.proto.client.v1.ChangesGrpc;
import dev.skein.proto.client.v1.DescribeRoomRequest;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.client.v1.ListReactionsRequest;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.PublishRequest;
import dev.skein.proto.client.v1.RoomsGrpc;
import dev.skein.server.testing.TestNodes;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What feature level 9 makes of a room from level 8, in a namespace without a preset. */
class ChangesUpgradeIT {

    private static final String ROOM = "chat:a";
    private static final String HEART = "\u2764";

    @Test
    void anEarlierSpellingCanBeWithdrawnAndAnEarlierDescriptionIsErased(@TempDir Path directory) {
        String namespaces = "[{name: chat, shards: 1, changes: true, rooms: {participants: true}}]";
        TestNodes recipe = new TestNodes(directory, namespaces, "us").withUniqueNames();
        run(recipe.withNodeOptions("  featureLevelMax: 8\n"), node -> {
            String create = "change {kind: CHANGE_KIND_ROOM room {action: ROOM_ACTION_CREATE description: '7'}}";
            eventually(() -> publish(node, "", "user: 'ann' " + create));
            publish(node, "", "payload: '1'");
            publish(node, "", reaction("bob", "REACT"));
            assertEquals(List.of(HEART), reactions(node));
        });

        run(recipe.withNodeOptions(""), node -> {
            eventually(() -> {
                publish(node, "", reaction("cy", "REACT"));
                try {
                    assertTrue(reactions(node).contains(HEART + "\ufe0f"));
                } finally {
                    publish(node, "", reaction("cy", "UNREACT"));
                }
            });
            var listed = ListReactionsRequest.newBuilder()
                    .setChannel(ROOM)
                    .setTarget(2)
                    .setReaction(HEART);
            assertEquals(
                    List.of("bob"),
                    RoomsGrpc.newBlockingStub(node)
                            .listReactions(listed.build())
                            .getUsersList());

            publish(node, "producer: '0123456789abcdef' first_sequence: 1", reaction("bob", "UNREACT"));
            publish(node, "producer: '0123456789abcdef' first_sequence: 2", "payload: '2'");
            assertEquals(List.of(), reactions(node));

            assertEquals("7", description(node));
            erase(node, "ann");
            assertEquals("", description(node));
        });
    }

    private static String reaction(String user, String kind) {
        return "user: '%s' change {kind: CHANGE_KIND_%s target: 2 reaction: '%s'}".formatted(user, kind, HEART);
    }

    private static void publish(Channel node, String section, String message) {
        String text = "publish {section {%s channels {channel: '%s' messages {%s}}}}".formatted(section, ROOM, message);
        try {
            var _ = MessagingGrpc.newBlockingStub(node).publish(TextFormat.parse(text, PublishRequest.class));
        } catch (TextFormat.ParseException malformed) {
            throw new IllegalArgumentException(malformed);
        }
    }

    private static List<String> reactions(Channel node) {
        return ChangesGrpc.newBlockingStub(node)
                .foldedHistory(
                        FoldedHistoryRequest.newBuilder().setChannel(ROOM).build())
                .getMessages(0)
                .getReactionsList()
                .stream()
                .map(total -> total.getReaction())
                .toList();
    }

    private static String description(Channel node) {
        return RoomsGrpc.newBlockingStub(node)
                .describeRoom(DescribeRoomRequest.newBuilder().setChannel(ROOM).build())
                .getRoom()
                .getDescription();
    }

    private static void erase(Channel node, String user) {
        EraseUserRequest.Builder step = EraseUserRequest.newBuilder().setUser(user);
        eventually(() -> {
            step.setCursor(
                    ErasureGrpc.newBlockingStub(node).eraseUser(step.build()).getCursor());
            assertEquals("", step.getCursor());
        });
    }

    private static void run(TestNodes recipe, Consumer<Channel> calls) {
        List<SkeinServer> nodes = recipe.startAll();
        ManagedChannel channel = NettyChannelBuilder.forTarget(nodes.getFirst().clientAddress())
                .usePlaintext()
                .build();
        try {
            calls.accept(channel);
        } finally {
            channel.shutdownNow();
            TestNodes.stopAll(nodes);
        }
    }
}
