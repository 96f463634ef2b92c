package dev.skein.server.consumer.dispatch;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.consumer.DeadLetters;
import dev.skein.replication.consumer.DeadLetters.Letter;
import dev.skein.replication.consumer.LeasedMessage;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.server.consumer.letters.LetterCommands;
import dev.skein.server.consumer.letters.LetterSources;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.publish.PublishCheck;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.SectionView;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Publishes dead letters through the normal publish path.
 *
 * <p>Each letter is the first message of a producer of its own, whose id is derived from the group's generation and the
 * failed message. The dead-letter shard remembers a producer for seven days, whatever its deduplication window is, so
 * any leader may repeat the publish within that time.
 *
 * <p>The letter's watches are stored first, and then the original is read again. So a removal either comes before that
 * read and no letter is published, or it finds the watch and retracts the letter, even one that is still on its way.
 */
public final class DeadLetterPublisher implements DeadLetters {

    private final MessagingServices messaging;
    private final LetterCommands commands;
    private final PublishCheck check;
    private final Loop loop;
    private final Publisher publisher;

    /** Each dispatcher limits how many it has. */
    private final Set<Attempt> inFlight = ConcurrentHashMap.newKeySet();

    private record Attempt(List<String> channels, CompletableFuture<Void> done) {}

    public DeadLetterPublisher(MessagingServices messaging) {
        Publisher.Parts parts = messaging.publishing().ofGateway();
        this.messaging = messaging;
        this.commands = new LetterCommands(messaging);
        this.check = parts.check();
        this.loop = messaging.loops().of(0);
        this.publisher = new Publisher(parts, loop);
    }

    @Override
    public CompletableFuture<Void> publish(Letter letter) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(letter).thenCompose(this::watchAndStore);
        Attempt attempt = new Attempt(List.of(letter.channel(), target(letter)), done);
        inFlight.add(attempt);
        return done.whenComplete((stored, failure) -> inFlight.remove(attempt));
    }

    /** Completes when the letters that are now on their way from or to a namespace are stored or have failed. */
    public CompletableFuture<Void> inFlight(String namespace) {
        return CompletableFuture.allOf(inFlight.stream()
                        .filter(each ->
                                each.channels().stream().anyMatch(channel -> channel.startsWith(namespace + ":")))
                        .map(Attempt::done)
                        .toArray(CompletableFuture[]::new))
                .exceptionally(failure -> null);
    }

    private CompletableFuture<Void> watchAndStore(Letter letter) {
        Replication replication = messaging.parts().replication();
        ControlState state = replication.control();
        LetterDraft draft =
                new LetterDraft(letter, state, namespace(state, letter.channel()), namespace(state, target(letter)));
        if (draft.watches().isEmpty()) {
            return store(draft.section(check, messaging.parts().time().wallMillis()));
        }
        ShardId shard = messaging.shards().locate(letter.channel()).shard();
        long now = replication
                .replica(shard)
                .map(replica -> replica.letters().nowMillis())
                .orElseGet(messaging.parts().time()::wallMillis);
        SectionView section = draft.section(check, now);
        return CompletableFuture.allOf(draft.watches().entrySet().stream()
                        .map(each -> commands.send(
                                each.getValue(),
                                each.getKey().getOrigin().getChannel(),
                                LetterCommand.newBuilder().addWatch(each.getKey())))
                        .toArray(CompletableFuture[]::new))
                .thenCompose(watched -> isReadable(shard, letter))
                .thenCompose(readable -> readable ? store(section) : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Boolean> isReadable(ShardId shard, Letter letter) {
        LeasedMessage failed = letter.message();
        return messaging
                .fanout()
                .reads()
                .page(shard, ChannelQuery.forward(letter.channel(), failed.serial(), 1, 1), true)
                .thenApply(page -> page.messages().stream()
                        .anyMatch(found ->
                                found.serial() == failed.serial() && found.timeMillis() == failed.timeMillis()));
    }

    private CompletableFuture<Void> store(SectionView section) {
        CompletableFuture<Void> stored = new CompletableFuture<>();
        loop.execute(() -> publisher.publish(section, 0, outcome -> {
            // A reused sequence means that the letter is stored in another form, or was retracted before it arrived.
            if (outcome instanceof PublishOutcome.Refused refused
                    && refused.error().getReason() != Reason.REASON_SEQUENCE_REUSED) {
                stored.completeExceptionally(new ReplicationException(refused.error()));
            } else {
                stored.complete(null);
            }
        }));
        return stored;
    }

    private Namespace namespace(ControlState state, String channel) {
        String name = LetterFormat.namespace(channel);
        return LetterSources.open(state, name)
                .orElseThrow(() -> new ReplicationException(messaging.shards().unknown(name)));
    }

    private static String target(Letter letter) {
        return letter.group().retries().deadLetterChannel().orElseThrow();
    }
}
