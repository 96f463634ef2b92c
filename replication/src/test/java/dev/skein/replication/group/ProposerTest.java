package dev.skein.replication.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ByteBudget;
import dev.skein.core.TimeSource;
import dev.skein.core.testing.VirtualTime;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.shard.read.EntryView;
import dev.skein.wire.SectionView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ProposerTest {

    private final VirtualTime time = new VirtualTime();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<Proposer.ProposedEntry> proposed = new ArrayList<>();
    private final Proposer proposer = new Proposer(
            () -> new Proposed(proposed), new LogClock(TimeSource.system()), time, ByteBudget.ofHeap(), timer, () -> 0);

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    /** The word that an election is over may come when the next one was won. */
    @Test
    void onlyTheTermThatEndedIsClosed() {
        proposer.open(5);
        proposer.close(4, Error.getDefaultInstance());
        assertTrue(proposer.isOpen());
        proposer.close(5, Error.getDefaultInstance());
        assertFalse(proposer.isOpen());
        proposer.close(0, Error.getDefaultInstance());
        proposer.open(6);
        assertTrue(proposer.isOpen());
    }

    /** It would be told on the thread that applies. */
    @Test
    void aNewPolicyCancelsADelayedCleanup() throws Exception {
        List<ShardEntry> round =
                List.of(ShardEntry.newBuilder().setTrimBeforeMs(1).build());
        proposer.open(1);
        timer.submit(() -> {
                    proposer.proposeCleanup(round, 0);
                    assertTrue(proposer.cleanupTime().isEmpty(), "one round at a time");
                    proposer.proposePolicy(ShardPolicy.getDefaultInstance(), 1);
                })
                .get();
        assertEquals(1, timer.submit(proposed::size).get(), "only the policy");

        proposer.proposeCleanup(round, 0);
        assertEquals(2, timer.submit(proposed::size).get());
    }

    @Test
    void aCommandGetsBlockChecksumsOnRequest() throws InvalidProtocolBufferException {
        List<ByteString> entries = new ArrayList<>();
        ProposalLog log = new ProposalLog() {
            @Override
            public void propose(ByteBuffer entry, long expectedTerm, Proposal proposal) {
                entries.add(ByteString.copyFrom(entry));
            }
        };
        Proposer commands = new Proposer(() -> log, new LogClock(time), time, ByteBudget.ofHeap(), timer, () -> 0);
        ByteString large = ShardEntry.newBuilder()
                .addSections(PublishSection.parseFrom(section("x".repeat(5_000)).bytes()))
                .build()
                .toByteString();
        commands.open(1);

        commands.command(large, true, outcome -> {}, Error::getDefaultInstance);
        commands.command(large, outcome -> {}, Error::getDefaultInstance);

        assertTrue(EntryView.of(entries.get(0)).hasBlockChecksums());
        assertFalse(EntryView.of(entries.get(1)).hasBlockChecksums());
    }

    @Test
    void whoThrowsWhenToldKeepsNobodyElseFromHearing() throws Exception {
        List<PublishOutcome> heard = new ArrayList<>();
        proposer.open(1);
        proposer.publish(
                section("throws"),
                outcome -> {
                    throw new IllegalStateException("can't take it");
                },
                Error::getDefaultInstance);
        proposer.publish(section("hears"), heard::add, Error::getDefaultInstance);

        proposed.get(0).applied(List.of(new PublishOutcome.Accepted(List.of())), 0, 0);
        assertEquals(2, proposed.size(), "what waited is proposed behind it");
        proposed.get(1).applied(List.of(new PublishOutcome.Accepted(List.of())), 0, 0);

        assertEquals(1, heard.size());
    }

    @Test
    void aRetryOfALargePublishInFlightIsNotProposedAgain() throws Exception {
        List<PublishOutcome> heard = new ArrayList<>();
        SectionView large =
                SectionView.of(Section.parseFrom(section("x".repeat(100_000)).bytes()).toBuilder()
                        .setProducer(ByteString.copyFromUtf8("producer"))
                        .setFirstSequence(1)
                        .build()
                        .toByteString());
        proposer.open(1);
        proposer.publish(large, heard::add, Error::getDefaultInstance);
        proposer.publish(large, heard::add, Error::getDefaultInstance);
        apply(0, 1);

        assertEquals(1, proposed.size());
        assertEquals(2, heard.size());
    }

    @Test
    void aLeaderWithMoreToDoThanItCanRefusesUntilItIsDone() throws Exception {
        List<PublishOutcome> heard = new ArrayList<>();
        proposer.open(1);
        String large = "x".repeat(600_000);
        for (int i = 0; i < 4; i++) {
            proposer.publish(section(large), heard::add, Error::getDefaultInstance);
        }
        assertEquals(4, proposed.size(), "each is worth an entry");
        apply(0, 1);
        apply(1, 60_000);

        proposer.publish(section("more"), heard::add, Error::getDefaultInstance);

        Error refusal = ((PublishOutcome.Refused) heard.get(2)).error();
        assertEquals(Reason.REASON_OVERLOADED, refusal.getReason());
        assertEquals(1_000, refusal.getRetryAfterMs(), "not as long as the standstill was");

        apply(2, 0);
        proposer.publish(section("little under way"), heard::add, Error::getDefaultInstance);
        assertEquals(4, heard.size(), "taken");
    }

    private void apply(int entry, long millisLater) {
        time.afterMillis(
                millisLater, () -> proposed.get(entry).applied(List.of(new PublishOutcome.Accepted(List.of())), 0, 0));
        time.step(Long.MAX_VALUE);
    }

    private static SectionView section(String text) throws InvalidProtocolBufferException {
        return SectionView.of(PublishSection.newBuilder()
                .addChannels(SectionChannel.newBuilder().setChannel("default:" + text))
                .build()
                .toByteString());
    }

    /** Keeps what is proposed. */
    private static final class Proposed extends ProposalLog {

        private final List<Proposer.ProposedEntry> proposed;

        Proposed(List<Proposer.ProposedEntry> proposed) {
            this.proposed = proposed;
        }

        @Override
        public void propose(ByteBuffer entry, long expectedTerm, Proposal proposal) {
            proposed.add((Proposer.ProposedEntry) proposal);
        }
    }
}
