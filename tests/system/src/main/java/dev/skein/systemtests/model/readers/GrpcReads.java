package dev.skein.systemtests.model.readers;

import static dev.skein.systemtests.model.nodes.Calls.await;

import dev.skein.client.Author;
import dev.skein.client.FoldedMessage;
import dev.skein.client.FoldedPage;
import dev.skein.client.FoldedQuery;
import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.PatternListener;
import dev.skein.client.PatternSubscription;
import dev.skein.client.Position;
import dev.skein.client.ReactionPage;
import dev.skein.client.ReactionQuery;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.Subscription;
import dev.skein.systemtests.model.nodes.Node;
import dev.skein.systemtests.model.reference.Fold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads everything that a node serves at its gRPC port. */
final class GrpcReads {

    /** Small, so that pages begin and end inside gaps. */
    private static final int PAGE_MESSAGES = 4;

    private GrpcReads() {}

    static List<Seen> history(SkeinClient client, HistoryQuery query) {
        List<Seen> messages = new ArrayList<>();
        Optional<HistoryQuery> next = Optional.of(query.withLimit(PAGE_MESSAGES));
        while (next.isPresent()) {
            HistoryPage page = await(client.history(next.get()));
            page.messages().forEach(message -> messages.add(Seen.of(message)));
            next = page.next();
        }
        if (query.backward()) {
            Collections.reverse(messages);
        }
        return messages;
    }

    static List<Seen> subscription(SkeinClient client, String channel, Position after) {
        Transcript transcript = new Transcript(channel, after.serial());
        try (Subscription ignored = client.subscribe(channel, SubscribeOptions.fromPosition(after), transcript)) {
            transcript.awaitCaughtUp();
            return transcript.messages();
        }
    }

    static List<Seen> pattern(Node node, String prefix) {
        CompletableFuture<List<Seen>> result = new CompletableFuture<>();
        PatternListener listener = new PatternListener() {
            private final List<Seen> messages = new ArrayList<>();

            @Override
            public void onMessage(Message message) {
                messages.add(Seen.of(message));
            }

            @Override
            public void onCaughtUp() {
                result.complete(Seen.byChannel(messages));
            }

            @Override
            public void onClosed(Optional<SkeinException> cause) {
                cause.ifPresent(result::completeExceptionally);
            }
        };
        try (PatternSubscription ignored =
                node.client().subscribePattern(prefix + "*", SubscribeOptions.fromEarliest(), listener)) {
            return await(result);
        }
    }

    /** Only two users react, so a page has one. */
    static List<String> whoReacted(SkeinClient client, String channel, long target) {
        List<String> users = new ArrayList<>();
        ReactionQuery first = ReactionQuery.of(channel, target, Fold.REACTION).withLimit(1);
        for (var next = Optional.of(first); next.isPresent(); ) {
            ReactionPage page = await(client.rooms().reactions(next.get()));
            users.addAll(page.users());
            next = page.next();
        }
        return users;
    }

    static List<Fold.Line> folded(SkeinClient client, String channel, String user) {
        return folded(client, FoldedQuery.newest(channel).withUser(user));
    }

    /** A page, and all the older and the newer ones. */
    static List<Fold.Line> folded(SkeinClient client, FoldedQuery query) {
        FoldedPage first = await(client.foldedHistory(query.withLimit(PAGE_MESSAGES)));
        List<FoldedMessage> all = new ArrayList<>(first.messages());
        for (FoldedPage page = first; page.older().isPresent(); ) {
            page = await(client.foldedHistory(page.older().get()));
            all.addAll(0, page.messages());
        }
        for (FoldedPage page = first; page.newer().isPresent(); ) {
            page = await(client.foldedHistory(page.newer().get()));
            all.addAll(page.messages());
        }
        return all.stream()
                .map(each -> new Fold.Line(
                        each.serial(),
                        each.version(),
                        each.text(),
                        each.reactions().stream()
                                .mapToLong(FoldedMessage.Reaction::count)
                                .sum(),
                        each.reactions().stream().anyMatch(FoldedMessage.Reaction::own),
                        each.message().author().map(Author::user).orElse(""),
                        each.editor()))
                .toList();
    }
}
