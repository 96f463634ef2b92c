package dev.skein.client.internal.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.client.OutgoingMessage;
import dev.skein.client.PublishOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitingLineTest {

    @ParameterizedTest
    @CsvSource({"1,0", "1,1", "1,500", "7,64", "300,511", "100000,1000"})
    void groupsWhatFitsByChannelAndKeepsEveryOtherOrder(int channels, int fitting) {
        Random random = new Random(channels);
        WaitingLine line = new WaitingLine();
        List<PendingPublish> expected = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            expected.add(to("c" + random.nextInt(channels)));
        }
        expected.forEach(line::add);
        List<String> names =
                expected.stream().map(publish -> publish.channel.full()).toList();
        expected.subList(0, fitting).sort(Comparator.comparing(publish -> names.indexOf(publish.channel.full())));

        line.groupByChannel(fitting, Long.MAX_VALUE);

        List<PendingPublish> found = new ArrayList<>();
        line.publishes().forEach(found::add);
        assertEquals(expected, found);
    }

    private static PendingPublish to(String channel) {
        return new PendingPublish(
                Channel.parse(channel),
                EncodedMessages.of(OutgoingMessage.of("m")),
                PublishOptions.defaults(),
                0,
                new PublishResult.Single());
    }
}
