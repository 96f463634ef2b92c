package dev.skein.server.runtime.outbound;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.ByteArrayOutputStream;
import org.asynchttpclient.AsyncHandler;
import org.asynchttpclient.HttpResponseBodyPart;
import org.asynchttpclient.HttpResponseStatus;

/** Collects one response, on the client's loop. Beyond the limit it closes the connection and drops the body. */
final class ResponseReader implements AsyncHandler<BackendClient.Response> {
    private final int bytesMax;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private HttpHeaders headers = EmptyHttpHeaders.INSTANCE;
    private int status;
    private boolean truncated;
    private boolean reused;

    ResponseReader(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** After a failure: whether the likely cause is that the connection had been dropped while it was idle. */
    boolean metStaleConnection() {
        return reused && status == 0;
    }

    @Override
    public void onConnectionPooled(Channel connection) {
        reused = true;
    }

    @Override
    public State onStatusReceived(HttpResponseStatus received) {
        status = received.getStatusCode();
        return State.CONTINUE;
    }

    @Override
    public State onHeadersReceived(HttpHeaders received) {
        headers = received;
        return State.CONTINUE;
    }

    @Override
    public State onBodyPartReceived(HttpResponseBodyPart part) {
        if (part.length() > bytesMax - body.size()) {
            truncated = true;
            return State.ABORT;
        }
        body.writeBytes(part.getBodyPartBytes());
        return State.CONTINUE;
    }

    @Override
    public BackendClient.Response onCompleted() {
        return new BackendClient.Response(status, headers, truncated ? new byte[0] : body.toByteArray(), truncated);
    }

    /** The request's future reports it. */
    @Override
    public void onThrowable(Throwable failure) {}
}
