package dev.skein.backup.internal;

import dev.skein.backup.internal.format.FileThreads;
import dev.skein.client.Reason;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.grpc.EncodedStream;
import dev.skein.core.text.Durations;
import dev.skein.proto.backup.v1.BackupGrpc;
import dev.skein.proto.replication.v1.ExportChunk;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** An Export call, read by a blocking thread. The call has no deadline, so a silent node is noticed here. */
record ExportStream(EncodedStream responses, Duration silenceMax) implements AutoCloseable {

    void awaitOpen() {
        long millis = silenceMax.multipliedBy(2).toMillis();
        if (!FileThreads.await(responses.opened().completeOnTimeout(false, millis, TimeUnit.MILLISECONDS))) {
            throw silent();
        }
    }

    /** Waits for the next chunk. The one with {@code end} is the last. */
    ExportChunk next() {
        try {
            byte[] response = responses.next(silenceMax).orElseThrow(this::silent);
            return BackupCalls.parse(BackupGrpc.getExportMethod(), response).getChunk();
        } catch (InterruptedException interrupted) {
            throw FileThreads.cancelled();
        }
    }

    @Override
    public void close() {
        responses.close();
    }

    private SkeinException silent() {
        return new SkeinException(
                Reason.DEADLINE, "the export sent nothing for " + Durations.format(silenceMax), false);
    }
}
