package dev.skein.replication.jraft.adapter;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.util.Endpoint;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the files of a snapshot that another replica offers, one piece at a time. One thread; any may cancel. */
final class RemoteFiles {

    private static final Pattern URI =
            Pattern.compile(Pattern.quote(Snapshot.REMOTE_SNAPSHOT_URI_SCHEME) + "([a-z0-9-]+):(\\d{1,9})/(\\d{1,19})");
    private static final int PIECE_TIMEOUT_MILLIS = 10_000;

    private final RaftClientService client;
    private final Endpoint source;
    private final long readerId;
    private final CopyPace pace = new CopyPace(System::nanoTime);
    private volatile CompletableFuture<?> awaited = new CompletableFuture<>();
    private volatile boolean cancelled;

    RemoteFiles(RaftClientService client, String uri) throws IOException {
        Matcher parts = URI.matcher(uri);
        if (!parts.matches()) {
            throw new IOException("snapshot address: " + uri + " (expected: remote://NODE:PORT/READER)");
        }
        this.client = client;
        this.source = new Endpoint(parts.group(1), Integer.parseInt(parts.group(2)));
        this.readerId = Long.parseLong(parts.group(3));
    }

    /** The node that offers the snapshot. */
    String source() {
        return source.getIp();
    }

    /** A small file. */
    byte[] read(String name) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        copy(name, 0, bytes, _ -> 0);
        return bytes.toByteArray();
    }

    /**
     * Appends what a local copy still lacks, and syncs it.
     *
     * @param rate nanoseconds to wait after so many bytes
     */
    void resume(String name, Path copy, LongUnaryOperator rate) throws IOException {
        try (FileOutputStream out = new FileOutputStream(copy.toFile(), true)) {
            copy(name, out.getChannel().size(), out, rate);
            out.getFD().sync();
        }
    }

    private void copy(String name, long from, OutputStream out, LongUnaryOperator rate) throws IOException {
        long offset = from;
        GetFileResponse piece;
        do {
            piece = request(name, offset);
            pace.received(piece.getData().size());
            piece.getData().writeTo(out);
            offset += piece.getData().size();
            long pause = rate.applyAsLong(piece.getData().size());
            if (pause > 0) {
                await(new CompletableFuture<Boolean>().completeOnTimeout(true, pause, TimeUnit.NANOSECONDS));
            }
        } while (!piece.getEof());
    }

    private GetFileResponse request(String name, long offset) throws IOException {
        GetFileRequest request = GetFileRequest.newBuilder()
                .setReaderId(readerId)
                .setFilename(name)
                .setOffset(offset)
                .setCount(pace.throttledByThroughput(CopyPace.PIECE_BYTES_MAX))
                .setReadPartly(true)
                .build();
        CompletableFuture<GetFileResponse> response = new CompletableFuture<>();
        client.getFile(source, request, PIECE_TIMEOUT_MILLIS, new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {
                if (status.isOk()) {
                    response.complete(getResponse());
                } else {
                    response.completeExceptionally(new IOException(name + " at " + offset + ": " + status));
                }
            }
        });
        return await(response.orTimeout(2L * PIECE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
    }

    private <T> T await(CompletableFuture<T> result) throws IOException {
        awaited = result;
        if (cancelled) {
            cancel();
        }
        try {
            return result.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof IOException cause
                    ? cause
                    : new IOException("no response in time", failed);
        }
    }

    /** The call under way and all later ones fail. No thread is interrupted, so no file is left half renamed. */
    void cancel() {
        cancelled = true;
        awaited.completeExceptionally(new IOException("cancelled"));
    }
}
