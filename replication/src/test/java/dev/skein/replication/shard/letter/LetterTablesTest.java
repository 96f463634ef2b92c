package dev.skein.replication.shard.letter;

import static dev.skein.replication.shard.TestShard.ROOM;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.proto.replication.v1.LetterLineage;
import dev.skein.proto.replication.v1.LetterOrigin;
import dev.skein.proto.replication.v1.LetterRef;
import dev.skein.proto.replication.v1.LetterWatch;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.replication.consumer.ShardLetters;
import dev.skein.replication.shard.TestShard;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.InMemoryShardStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The orders of events that a running cluster rarely shows. One shard holds both the originals and the letters. */
class LetterTablesTest {

    private static final String DEAD = "default:dead";

    private final TestShard shard = new TestShard(new InMemoryShardStore());

    @BeforeEach
    void keepOneMessage() {
        shard.policy(TestShard.POLICY.toBuilder()
                .setRetention(Retention.newBuilder().setMessagesPerChannel(1))
                .build());
        shard.publish(TestShard.to(ROOM, "trimmed"));
        shard.publish(TestShard.to(ROOM, "retained"));
    }

    @Test
    void aLetterThatArrivesAfterItsRetractionIsRefused() {
        command(LetterCommand.newBuilder().addRetract(watch(2)));
        shard.restart();

        assertEquals(
                Reason.REASON_SEQUENCE_REUSED,
                TestShard.refusal(publish(watch(2))).getReason());
        assertEquals(List.of(), shard.texts(DEAD));
    }

    @Test
    void aWatchThatArrivesAfterTheDeletionOfATrimmedMessageIsPending() {
        delete(1, 1);
        command(LetterCommand.newBuilder().addWatch(watch(1)).addWatch(watch(2)));

        assertEquals(List.of(1L), pending(shard));
    }

    @Test
    void theLetterOfALostMessageIgnoresItsReusedSerialButGoesWithAPurge() {
        LetterWatch lost = watch(3);
        shard.now += 1_000;
        shard.publish(TestShard.to(ROOM, "another"));
        command(LetterCommand.newBuilder().addWatch(lost));

        delete(3, 3);
        command(LetterCommand.newBuilder().addWatch(lost));
        assertEquals(List.of(), pending(shard));
        delete(1, 3);
        assertEquals(List.of(0L), pending(shard));
    }

    @Test
    void aSnapshotCarriesPendingWork() throws IOException {
        command(LetterCommand.newBuilder().addWatch(watch(1)));
        delete(1, 1);

        assertEquals(List.of(1L), pending(shard.copy()));
    }

    @Test
    void aReleasedLetterLeavesNoRowAndRemovalsABoundedNumber() {
        command(LetterCommand.newBuilder().addWatch(watch(2)));
        publish(watch(2));
        ShardLetters letters = shard.machine.letters();
        command(LetterCommand.newBuilder()
                .addUnwatch(watch(2))
                .setRelease(letters.routes().get(0).toBuilder().setReleasedThrough(1)));
        command(LetterCommand.newBuilder().setRelease(letters.routes().get(0)));
        assertEquals(1, rows(), "the summary");

        for (int i = 0; i < WatchTable.RECENT_MAX + 10; i++) {
            delete(1, 1);
        }
        assertEquals(1 + 2 * WatchTable.RECENT_MAX, rows());
    }

    @Test
    void aMalformedCommandChangesNothing() {
        command(LetterCommand.newBuilder().addRetract(LetterWatch.getDefaultInstance()));
        command(LetterCommand.newBuilder().addWatch(watch(-1)));

        assertEquals(1, rows(), "the summary");
    }

    private LetterWatch watch(long serial) {
        return LetterWatch.newBuilder()
                .setOrigin(LetterOrigin.newBuilder()
                        .setChannel(ROOM)
                        .setSerial(serial)
                        .setTimeMs(shard.now))
                .setLetter(LetterRef.newBuilder()
                        .setChannel(DEAD)
                        .setId(LetterFormat.id(LetterFormat.hash(ByteString.copyFromUtf8("" + serial)))))
                .build();
    }

    private PublishOutcome publish(LetterWatch watch) {
        LetterLineage lineage = LetterLineage.newBuilder()
                .addOrigins(watch.getOrigin())
                .setExpiresMs(2 * shard.now)
                .build();
        MessageBody body = MessageBody.newBuilder()
                .addHeaders(LetterFormat.header(lineage))
                .build();
        return shard.publish(PublishSection.newBuilder()
                .setProducer(watch.getLetter().getId())
                .setFirstSequence(1)
                .addChannels(SectionChannel.newBuilder().setChannel(DEAD).addMessages(body.toByteString())));
    }

    private void delete(long first, long last) {
        apply(ShardEntry.newBuilder()
                .setRemoval(Removal.newBuilder()
                        .setChannel(ROOM)
                        .setFirstSerial(first)
                        .setLastSerial(last)));
    }

    private void command(LetterCommand.Builder command) {
        apply(ShardEntry.newBuilder().setLetters(command));
    }

    private void apply(ShardEntry.Builder entry) {
        long index = shard.machine.appliedIndex() + 1;
        shard.log.put(index, entry.setTimeMs(shard.now).build().toByteString());
        shard.applyLogged(index);
    }

    private int rows() {
        int rows = 0;
        try (var cursor = shard.store.ascending(Keys.start(Keys.LETTERS), Keys.end(Keys.LETTERS))) {
            while (cursor.next()) {
                rows++;
            }
        }
        return rows;
    }

    /** The serials of the originals whose letters are to be retracted. */
    private static List<Long> pending(TestShard shard) {
        ShardLetters letters = shard.machine.letters();
        return letters.pending(0).stream()
                .flatMap(range -> letters.watches(range, null).stream())
                .map(watch -> watch.getOrigin().getSerial())
                .toList();
    }
}
