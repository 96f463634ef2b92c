package dev.skein.systemtests.faults.soak;

import dev.skein.client.Change;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A client that publishes for one user, from Java or JavaScript. */
record Chatter(String user, Sender sender) {
    record Stored(long serial, Instant time) {}

    interface Sender {
        CompletableFuture<Stored> send(Ledger.Sent message, Optional<Change> change);
    }

    static Chatter of(String user, SkeinClient client) {
        return new Chatter(user, (sent, change) -> {
            OutgoingMessage plain = OutgoingMessage.of(
                            sent.text == null ? "" : sent.payload().toString())
                    .withUser(user)
                    .withMessageId("id-" + sent.id);
            return client.publish(sent.channel, change.map(plain::withChange).orElse(plain))
                    .thenApply(receipt -> new Stored(receipt.serial(), receipt.time()));
        });
    }
}
