package dev.skein.compatibility.stored;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.skein.compatibility.stored.Fixture.Published;
import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.DescribeChannelRequest;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.PublishResponse;
import dev.skein.proto.client.v1.Section;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Publishes a fixture's messages, and remembers the publishes that can be retried. */
final class FixtureTraffic {
    private static final int LARGE_BYTES = 60_000;
    private static final List<String> PRODUCERS = List.of("producer-ada-001", "producer-bo-0002", "producer-cy-0003");
    private static final List<String> CHANNELS =
            List.of("chat:lobby", "chat:garden", "chat:kitchen", "chat:attic", "aged:news", "aged:weather");

    /** {@code PublishSection.owner}, as a node adds it for a user. Formats before 8 do not know the field. */
    private static final UnknownFieldSet OWNER = UnknownFieldSet.newBuilder()
            .addField(9, UnknownFieldSet.Field.newBuilder().addVarint(77).build())
            .build();

    private final FixtureNode node;
    private final List<Published> publishes = new ArrayList<>();
    private final Map<String, Long> lastSequences = new HashMap<>();
    private int count;

    FixtureTraffic(FixtureNode node) {
        this.node = node;
    }

    List<Published> publishes() {
        return List.copyOf(publishes);
    }

    /** Messages of every shape, from every producer, to channels that lose nothing to retention. */
    void conversation() {
        for (int i = 0; i < 3 * CHANNELS.size(); i++) {
            String channel = CHANNELS.get(i % CHANNELS.size());
            String producer = PRODUCERS.get(i / CHANNELS.size());
            publish(producer, section(channel, text()));
            publish(producer, section(channel, text(), withId(), withHeaders()).setAtomic(i % 2 == 0));
            publish("", section(channel, withId().setTtlMs(Duration.ofDays(30).toMillis())));
        }
        String ada = PRODUCERS.get(0);
        publish(ada, section("chat:lobby", text().setTtlMs(1), text(), MessageBody.newBuilder()));
        publish(ada, section("chat:lobby", text()).setEphemeral(true));
        publish(ada, section("chat:lobby", text()).setExpectedLastSerial(lastSerial("chat:lobby")));
        publish(ada, section("chat:lobby", text()).setExpectedLastSerial(1));
        // This namespace has one shard, so a section may name any of its channels.
        Section.Builder several = section("aged:news", text(), withId());
        publish(ada, several.mergeFrom(section("aged:weather", text()).build()));
    }

    /** Large messages that fill log segments. */
    void large(String channel, int messages) {
        for (int i = 0; i < messages; i++) {
            MessageBody.Builder body = text();
            String line = body.getPayload().toStringUtf8();
            body.setPayload(copyFromUtf8(line + ".".repeat(LARGE_BYTES - 2 * line.length()) + line));
            node.publish(section(channel, body).build());
        }
    }

    void small(String channel, int messages) {
        for (int i = 0; i < messages; i++) {
            publish(PRODUCERS.get(1), section(channel, withId()));
        }
    }

    static Section.Builder section(String channel, MessageBody.Builder... bodies) {
        ChannelMessages.Builder messages = ChannelMessages.newBuilder().setChannel(channel);
        for (MessageBody.Builder body : bodies) {
            messages.addMessages(body);
        }
        return Section.newBuilder().addChannels(messages);
    }

    static int messageCount(Section section) {
        return section.getChannelsList().stream()
                .mapToInt(ChannelMessages::getMessagesCount)
                .sum();
    }

    /** Names the shard of a section; a producer has one sequence in each. */
    static String shardOf(FixtureNode node, String channel) {
        DescribeChannelRequest request =
                DescribeChannelRequest.newBuilder().setChannel(channel).build();
        return channel.substring(0, channel.indexOf(':')) + "/"
                + node.messaging().describeChannel(request).getShard();
    }

    private void publish(String producer, Section.Builder section) {
        if (!producer.isEmpty()) {
            String key = producer + shardOf(node, section.getChannels(0).getChannel());
            long last = lastSequences.getOrDefault(key, 0L);
            section.setProducer(copyFromUtf8(producer)).setFirstSequence(last + 1);
            lastSequences.put(key, last + messageCount(section.build()));
        }
        if (producer.equals(PRODUCERS.get(2))) {
            section.setUnknownFields(OWNER);
        }
        PublishResponse response = PublishResponse.getDefaultInstance();
        try {
            response = node.publish(section.build());
        } catch (StatusRuntimeException refused) {
            if (section.getExpectedLastSerial() != 1) {
                throw refused;
            }
        }
        publishes.add(new Published(section.build(), response));
    }

    private long lastSerial(String channel) {
        return node.messaging()
                .describeChannel(
                        DescribeChannelRequest.newBuilder().setChannel(channel).build())
                .getLastSerial();
    }

    private MessageBody.Builder text() {
        return MessageBody.newBuilder().setPayload(copyFromUtf8("note " + ++count + " from the café"));
    }

    private MessageBody.Builder withId() {
        return text().setMessageId("id-" + count);
    }

    private MessageBody.Builder withHeaders() {
        ByteString binary = ByteString.copyFrom(new byte[] {0, -1, (byte) count});
        return text().addHeaders(Header.newBuilder().setKey("language").setValue(copyFromUtf8("en")))
                .addHeaders(Header.newBuilder().setKey("binary").setValue(binary));
    }
}
