package dev.skein.systemtests.faults.soak;

import dev.skein.client.Change;
import dev.skein.client.Deletion;
import dev.skein.client.FoldedQuery;
import dev.skein.client.HistoryQuery;
import dev.skein.client.SkeinClient;
import dev.skein.local.traffic.Chat;
import dev.skein.local.traffic.ChatLine;
import dev.skein.systemtests.faults.soak.Findings.Rule;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** Replays chat, and edits, reacts to and deletes some of it. One thread calls {@link #tick}. */
final class Conversation {
    private final Chat chat;
    private final List<Chatter> chatters;
    private final SkeinClient operator;
    private final Ledger ledger;
    private final Findings findings;

    /** Follow-ups of acknowledged messages. They are sent by the ticking thread, which keeps each client's order. */
    private final Queue<Runnable> due = new ConcurrentLinkedQueue<>();

    private long said;

    private record Posted(Chatter author, Ledger.Sent message, long serial) {}

    Conversation(Chat chat, List<Chatter> chatters, SkeinClient operator, Ledger ledger, Findings findings) {
        this.chat = chat;
        this.chatters = chatters;
        this.operator = operator;
        this.ledger = ledger;
        this.findings = findings;
    }

    static String channel(String room) {
        return SoakCluster.NAMESPACE + ":" + room;
    }

    /** Publishes until this many lines are said. */
    void tick(long lines, Random random) {
        for (Runnable next = due.poll(); next != null; next = due.poll()) {
            next.run();
        }
        for (; said < lines; said++) {
            ChatLine line = chat.line(said);
            Chatter author = chatters.get(Math.floorMod(line.sender().hashCode(), chatters.size()));
            Ledger.Sent message = ledger.sending(author.user(), channel(line.room()), line.text(), null);
            int fate = random.nextInt(100);
            watch(send(author, message, Optional.empty())
                    .thenAccept(serial -> due.add(() -> followUp(new Posted(author, message, serial), fate))));
        }
    }

    private void followUp(Posted posted, int fate) {
        switch (fate) {
            case 0, 1, 2 -> watch(edit(posted));
            case 3 -> watch(edit(posted).thenRun(() -> due.add(() -> watch(delete(posted, true)))));
            case 4 -> watch(delete(posted, false));
            case 5, 6, 7 -> watch(change(posted, Change.react(posted.serial, "+1"), null));
            default -> {}
        }
    }

    private CompletableFuture<Void> edit(Posted posted) {
        return change(posted, Change.edit(posted.serial), "edited")
                .thenCompose(version -> operator.foldedHistory(FoldedQuery.newest(posted.message.channel)
                        .withBefore(posted.serial + 1)
                        .withLimit(1)))
                .thenAccept(page -> findings.check(
                        Rule.CHANGED,
                        page.messages().stream()
                                .anyMatch(folded -> folded.serial() == posted.serial
                                        && Ledger.parse(folded.text())
                                                .path("text")
                                                .asString()
                                                .equals("edited")),
                        () -> posted.message + " lacks its edit"));
    }

    private CompletableFuture<Void> delete(Posted posted, boolean byAuthor) {
        ledger.deleting(posted.message);
        CompletableFuture<?> deleted = byAuthor
                ? change(posted, Change.delete(posted.serial), null)
                : operator.deletions().delete(Deletion.of(posted.message.channel, posted.serial));
        return deleted.thenCompose(done -> operator.history(HistoryQuery.oldestFirst(posted.message.channel)
                        .withFrom(posted.serial)
                        .withLimit(1)))
                .thenAccept(page -> findings.check(
                        Rule.CHANGED,
                        page.messages().stream().noneMatch(message -> message.serial() == posted.serial),
                        () -> posted.message + " was read after its deletion"));
    }

    private CompletableFuture<Long> change(Posted posted, Change change, @Nullable String text) {
        // A deletion's own change outlives its message.
        Ledger.Sent target = change.kind() == Change.Kind.DELETE ? null : posted.message;
        return send(
                posted.author,
                ledger.sending(posted.author.user(), posted.message.channel, text, target),
                Optional.of(change));
    }

    private CompletableFuture<Long> send(Chatter author, Ledger.Sent message, Optional<Change> change) {
        return author.sender().send(message, change).thenApply(stored -> {
            ledger.acknowledged(message, stored.serial(), stored.time());
            return stored.serial();
        });
    }

    private void watch(CompletableFuture<?> call) {
        call.whenComplete(
                (result, failure) -> findings.check(Rule.NO_FAILURE, failure == null, () -> String.valueOf(failure)));
    }
}
