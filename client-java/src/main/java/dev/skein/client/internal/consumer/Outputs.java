package dev.skein.client.internal.consumer;

import dev.skein.client.Message;
import dev.skein.client.OutgoingMessage;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** What a handler publishes for one delivery. Not thread-safe. */
final class Outputs {
    private static final int ID_BYTES = 18;

    private final String source;
    private final Map<String, Integer> counts = new HashMap<>();
    private final List<CompletableFuture<?>> publishes = new ArrayList<>();

    /**
     * The source is identified by its time and not its epoch: a forced recovery changes the epoch of the messages that
     * it keeps, and assigns the serials of lost ones again at a later time.
     *
     * @param generation the id of the group until its first reset, so that only a reset gives new message ids
     */
    Outputs(long generation, Message input) {
        this.source = generation + "\n" + input.channel() + "\n" + input.serial() + "\n"
                + input.time().toEpochMilli();
    }

    /** Gives the next output to a channel its message id. Every version of the client must derive the same one. */
    OutgoingMessage identify(String channel, OutgoingMessage output) {
        int ordinal = counts.merge(channel, 1, Integer::sum);
        return output.messageId().isPresent()
                ? output
                : output.withMessageId(digest(source + "\n" + channel + "\n" + ordinal));
    }

    void add(CompletableFuture<?> publish) {
        publishes.add(publish);
    }

    /** Completes when all outputs are stored, and fails if any is not. */
    CompletableFuture<Void> stored() {
        return CompletableFuture.allOf(publishes.toArray(CompletableFuture[]::new));
    }

    private static String digest(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(hash, ID_BYTES));
        } catch (NoSuchAlgorithmException required) {
            throw new IllegalStateException(required);
        }
    }
}
