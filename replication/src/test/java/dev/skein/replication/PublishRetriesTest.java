package dev.skein.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.ReceiptRun;
import dev.skein.proto.client.v1.Section;
import dev.skein.wire.SectionView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class PublishRetriesTest {
    private static final PublishOutcome ACCEPTED = accepted(false);

    private final PublishRetries forwards = new PublishRetries();
    private final List<Consumer<PublishOutcome>> forwarded = new ArrayList<>();
    private final List<PublishOutcome> outcomes = new ArrayList<>();
    private long confirmed;
    private String messageId = "";

    @Test
    void aRetryGetsTheOutcomeOfTheCopyThatIsOnItsWay() throws Exception {
        send("producer", "a");
        send("producer", "a");
        forwarded.remove(0).accept(ACCEPTED);
        assertEquals(List.of(ACCEPTED, accepted(true)), outcomes);
        assertEquals(0, forwarded.size());

        send("producer", "a");
        assertEquals(1, forwarded.size());
    }

    @Test
    void theRetryOfASmallSectionWaitsOnlyOnALinkThatIsBackedUp() throws Exception {
        send("producer", "a", 1, false);
        send("producer", "a", 1, true);
        send("producer", "a", 1, true);

        assertEquals(2, forwarded.size());
    }

    @Test
    void aRetryMayConfirmMoreThanItsFirstAttempt() throws Exception {
        send("producer", "a");
        confirmed = 1;
        send("producer", "a");

        assertEquals(1, forwarded.size());
    }

    @Test
    void aMessageIdIdentifiesARetryWithoutAProducer() throws Exception {
        messageId = "first";
        send("", "a");
        send("", "a");
        messageId = "second";
        send("", "a");

        assertEquals(2, forwarded.size());
    }

    @Test
    void otherContentAndSectionsWithoutAProducerAreNoRetries() throws Exception {
        send("producer", "a");
        send("producer", "b");
        send("", "a");
        send("", "a");

        assertEquals(4, forwarded.size());
    }

    private static PublishOutcome accepted(boolean duplicate) {
        return new PublishOutcome.Accepted(List.of(
                ReceiptRun.newBuilder().addSerials(1).setDuplicate(duplicate).build()));
    }

    private void send(String producer, String letter) throws InvalidProtocolBufferException {
        send(producer, letter, PublishRetries.BYTES_MIN, false);
    }

    private void send(String producer, String letter, int bytes, boolean queued) throws InvalidProtocolBufferException {
        Section.Builder section = Section.newBuilder()
                .setProducer(ByteString.copyFromUtf8(producer))
                .setFirstSequence(2)
                .setConfirmedSequence(confirmed);
        section.addChannelsBuilder()
                .setChannel("default:room")
                .addMessagesBuilder()
                .setMessageId(messageId)
                .setPayload(ByteString.copyFromUtf8(letter.repeat(bytes)));
        forwards.send(SectionView.of(section.build().toByteString()), queued, outcomes::add, forwarded::add);
    }
}
