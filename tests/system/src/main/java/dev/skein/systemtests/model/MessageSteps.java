package dev.skein.systemtests.model;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Calls.retry;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;

import dev.skein.client.Change;
import dev.skein.client.Deletion;
import dev.skein.client.DeletionResult;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.nodes.Site;
import dev.skein.systemtests.model.readers.Readers;
import dev.skein.systemtests.model.readers.Subscribers;
import dev.skein.systemtests.model.reference.Fold;
import dev.skein.systemtests.model.reference.Item;
import dev.skein.systemtests.model.reference.Model;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Publishes and deletes messages, and lets time pass. */
final class MessageSteps {

    private final Nodes nodes;
    private final Model model;
    private final Readers readers;
    private final Subscribers subscribers;
    private int items;

    MessageSteps(Nodes nodes, Model model, Readers readers, Subscribers subscribers) {
        this.nodes = nodes;
        this.model = model;
        this.readers = readers;
        this.subscribers = subscribers;
    }

    /** A duration that has passed after so many steps of the clock, however long the trial itself takes. */
    static Duration hours(int hours) {
        return hours == 0 ? Duration.ZERO : Duration.ofHours(hours).minusMinutes(10);
    }

    void publish(Operation.Publish step) {
        int expiry = step.ttlHours() == 0 ? Item.NEVER : model.hour() + step.ttlHours();
        for (int i = 0; i < step.count(); i++) {
            if (i > 0 && countsChanges(step.channel())) {
                // The edits of a trimmed message count until the leader's next cleanup.
                readers.awaitRemovals(step.channel());
            }
            Item item = new Item(
                    ++items,
                    step.key(),
                    model.hour(),
                    expiry,
                    step.poison(),
                    model.hasChanges(step.channel()) ? Fold.USERS.get(items % Fold.USERS.size()) : "",
                    Optional.empty());
            record(step.channel(), send(step.via(), step.channel(), item).serial(), item);
        }
    }

    private boolean countsChanges(String channel) {
        return model.hasChanges(channel)
                && model.namespace(Model.namespaceOf(channel)).policy().asBytes();
    }

    /** Starts a publish that may have to wait for a leader. The result awaits it, and tells the model. */
    Runnable beginPublish(String channel) {
        Item item = plainItem("");
        CompletableFuture<Receipt> receipt = nodes.operator()
                .publish(channel, outgoing(item))
                .exceptionallyAsync(unknown -> send(Site.US, channel, item));
        return () -> record(channel, await(receipt).serial(), item);
    }

    void republish(Operation.Republish step) {
        Map.Entry<Long, Item> last = model.channel(step.channel()).assigned().lastEntry();
        // The changes that erase a user have no id.
        if (last != null && !last.getValue().isByModerator() && last.getValue().hour() == model.hour()) {
            Receipt receipt = send(step.via(), step.channel(), last.getValue());
            expect(
                    receipt.duplicate() && receipt.serial() == last.getKey(),
                    "receipt of a repeated message id",
                    receipt,
                    "a duplicate of serial " + last.getKey());
        }
    }

    void delete(Operation.Delete step) {
        String channel = step.channel();
        long last = model.channel(channel).lastSerial() - step.spared();
        if (last < 1) {
            return;
        }
        long first = step.count() == 0 ? 1 : Math.max(1, last - step.count() + 1);
        Deletion range =
                step.count() == 0 ? Deletion.purgeBefore(channel, last + 1) : Deletion.of(channel, first, last);
        Item notice = plainItem("");
        Deletion deletion = step.notice() ? range.withNotice(outgoing(notice)) : range;
        DeletionResult result =
                retry(() -> await(nodes.near(step.via()).client().deletions().delete(deletion)));
        model.delete(channel, first, last);
        if (step.notice()) {
            record(channel, result.noticeSerial().orElseThrow(), notice);
        }
    }

    void attach(Operation.Attach step) {
        if (model.hasChannel(step.channel())) {
            subscribers.attach(nodes.near(step.via()), step.channel());
        }
    }

    void passHour() {
        nodes.stepClocks(Duration.ofHours(1));
        model.passHour();
        readers.awaitRemovals("");
        subscribers.rooms().reconnect();
    }

    Item plainItem(String user) {
        return new Item(++items, "", model.hour(), Item.NEVER, false, user, Optional.empty());
    }

    Item changeItem(String user, Change change, boolean poison) {
        return new Item(++items, "", model.hour(), Item.NEVER, poison, user, Optional.of(change));
    }

    Receipt send(Site via, String channel, Item item) {
        return retry(() -> await(nodes.near(via).client().publish(channel, outgoing(item))));
    }

    void record(String channel, long serial, Item item) {
        expect(
                model.allowsLastSerial(channel, serial - 1),
                "new serial of " + channel,
                serial,
                model.channel(channel).lastSerial() + 1);
        model.publish(channel, serial, item);
    }

    static OutgoingMessage outgoing(Item item) {
        OutgoingMessage message = item.hasPayload()
                ? OutgoingMessage.of(item.payload()).withHeader("mark", item.mark())
                : OutgoingMessage.of("");
        message = item.change().map(message::withChange).orElse(message).withMessageId("id-" + item.number());
        message = item.user().isEmpty() ? message : message.withUser(item.user());
        message = (item.thread() == 0 ? message : message.withThread(item.thread())).withMentions(item.mentions());
        if (item.expiryHour() != Item.NEVER) {
            message = message.withTimeToLive(hours(item.expiryHour() - item.hour()));
        }
        return item.key().isEmpty() ? message : message.withKey(item.key());
    }
}
