package dev.skein.replication.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.testing.VirtualTime;
import dev.skein.replication.simulation.VirtualTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class ReadConfirmationsTest {

    private final VirtualTime time = new VirtualTime();
    private final List<CompletableFuture<Void>> questions = new ArrayList<>();
    private final ReadConfirmations confirmations = new ReadConfirmations(this::question, new VirtualTimer(time), time);

    /** Nobody answers but the test. */
    private CompletableFuture<Void> question(long millisMax) {
        CompletableFuture<Void> question = new CompletableFuture<>();
        questions.add(question);
        time.afterMillis(millisMax, () -> question.completeExceptionally(new IllegalStateException("silence")));
        return question;
    }

    @Test
    void theNextLeaderIsAskedWhatTheLostOneDoesNotAnswer() {
        CompletableFuture<Void> read = confirmations.confirm();
        confirmations.leaderKnown();
        assertEquals(2, questions.size());
        assertFalse(read.isDone());

        questions.get(1).complete(null);

        assertTrue(read.isDone());
        confirmations.leaderKnown();
        assertEquals(2, questions.size(), "nobody waits any more");
    }

    @Test
    void aLeaderThatCannotConfirmYetIsAskedAgainForAllWhoWait() {
        List<CompletableFuture<Void>> reads = List.of(confirmations.confirm(), confirmations.confirm());
        pass(5);
        questions.forEach(question -> question.completeExceptionally(new IllegalStateException("nothing committed")));
        pass(100);
        assertEquals(3, questions.size());

        questions.get(2).complete(null);

        reads.forEach(CompletableFuture::join);
    }

    @Test
    void anAnswerIsNoneForWhoCameAfterTheQuestion() {
        CompletableFuture<Void> early = confirmations.confirm();
        CompletableFuture<Void> late = confirmations.confirm();

        questions.get(0).complete(null);

        assertTrue(early.isDone());
        assertFalse(late.isDone());
    }

    @Test
    void readsThatArriveDuringAQuestionShareTheNextOne() {
        confirmations.confirm();
        List<CompletableFuture<Void>> later = List.of(confirmations.confirm(), confirmations.confirm());
        assertEquals(1, questions.size());

        questions.get(0).complete(null);
        assertEquals(2, questions.size());
        questions.get(1).complete(null);

        later.forEach(read -> assertTrue(read.isDone()));
    }

    @Test
    void aReadDoesNotWaitForTheAnswerOfADistantLeader() {
        confirmations.confirm();
        CompletableFuture<Void> later = confirmations.confirm();

        pass(ReadConfirmations.GATHER_NANOS / 1_000_000);
        questions.get(1).complete(null);

        assertTrue(later.isDone());
    }

    @Test
    void aReadThatNobodyConfirmsFails() {
        CompletableFuture<Void> read = confirmations.confirm();
        pass(100);
        confirmations.leaderKnown();
        pass(3_000);

        CompletionException failure = assertThrows(CompletionException.class, read::join);
        assertEquals("silence", failure.getCause().getMessage());
        int asked = questions.size();
        pass(3_000);
        assertEquals(asked, questions.size(), "nobody waits any more");
    }

    private void pass(long millis) {
        long until = time.nanoTime() + millis * 1_000_000;
        time.afterMillis(millis, () -> {});
        while (time.step(until)) {
            // The next event.
        }
    }
}
