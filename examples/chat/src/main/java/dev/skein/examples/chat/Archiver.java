package dev.skein.examples.chat;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.skein.client.BlockingClient;
import dev.skein.client.Message;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.Worker;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A worker of a consumer group that appends the messages of all rooms to a file, one JSON object per line. Skein keeps
 * the progress, so a restarted backend continues where it stopped, and several backends share the rooms.
 *
 * <p>A message is acknowledged after its line is on disk. A crash between the two repeats the line; the channel and
 * the serial identify such a duplicate.
 */
final class Archiver implements AutoCloseable {

    static final String GROUP = "chat-archive";
    static final String CHANNELS = "chat:*";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final OutputStream file;
    private final Worker worker;

    Archiver(SkeinClient skein, Path path) throws IOException {
        createGroup(skein);
        file = Files.newOutputStream(path, CREATE, APPEND, DSYNC);
        // The concurrency is 1 because there is one file. A database could take several rooms at a time.
        worker = skein.consume(GROUP, 1, delivery -> append(delivery.message()));
    }

    /** Blocks while the worker runs. Throws if the cluster ends it, for example because the group was deleted. */
    void await() {
        BlockingClient.await(worker.ended());
    }

    @Override
    public void close() throws IOException {
        worker.close();
        file.close();
    }

    private static void createGroup(SkeinClient skein) {
        try {
            BlockingClient.await(skein.groups().create(GroupSpec.of(GROUP, CHANNELS), GroupStart.earliest()));
        } catch (SkeinException refused) {
            if (refused.reason() != Reason.ALREADY_EXISTS) {
                throw refused;
            }
        }
    }

    /** If this throws, for example on a full disk, the group delivers the message again after a backoff. */
    private void append(Message message) throws IOException {
        ObjectNode line = JSON.createObjectNode()
                .put("channel", message.channel())
                .put("serial", message.serial())
                .put("time", message.time().toString());
        line.set("data", JSON.readTree(message.text()));
        file.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
