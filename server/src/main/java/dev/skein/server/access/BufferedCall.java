package dev.skein.server.access;

import dev.skein.proto.error.v1.Error;
import dev.skein.server.runtime.rpc.CallBytes;
import dev.skein.server.runtime.rpc.EndableCall;
import dev.skein.wire.Errors;
import io.grpc.ServerCall;
import java.util.function.Function;

/**
 * Charges what gRPC buffers for a user's call to their {@link UserBuffers}. A call that has ended counts too, until the
 * client has read it. Beyond the limit a stream ends, and so does a call whose request is still arriving. A single
 * response is always sent, because its action has taken effect. Thread-safe.
 */
final class BufferedCall<Q, A> extends EndableCall<Q, A> implements CallBytes.Listener {

    /** Bytes are charged in these units. The first one stands for the call's own objects. */
    private static final int UNIT_BYTES = 4 << 10;

    /** A call that is ready has at most so many bytes queued. gRPC does not tell how many. */
    private static final int READY_BYTES_MAX = 32 << 10;

    private final UserBuffers buffers;
    private final long share;

    /** The event loop takes this lock, so it is not held while a response is serialised. */
    private final Object counts = new Object();

    private long requestBytes;
    private long decodedBytes;
    private long unreadBytes;
    private long chargedBytes;
    private boolean released;

    private BufferedCall(ServerCall<Q, A> call, UserBuffers buffers, long share) {
        super(call);
        this.buffers = buffers;
        this.share = share;
    }

    /** Starts a call's handler, unless the user is beyond the limit. */
    static <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> call,
            UserBuffers buffers,
            long share,
            Function<ServerCall<Q, A>, ServerCall.Listener<Q>> handler) {
        BufferedCall<Q, A> buffered = new BufferedCall<>(call, buffers, share);
        Error refusal = buffers.refusal(share);
        if (refusal != null) {
            buffered.end(refusal);
            return new ServerCall.Listener<>() {};
        }
        CallBytes.listen(buffered);
        try {
            buffered.queued(0);
            return buffered.guard(handler.apply(buffered));
        } catch (RuntimeException failure) {
            buffered.released();
            throw failure;
        }
    }

    @Override
    public void received(long bytes) {
        boolean grown;
        synchronized (counts) {
            requestBytes += bytes;
            grown = charge();
        }
        Error refusal = grown ? buffers.refusal(share) : null;
        if (refusal != null) {
            // Closing the call would not stop its request while responses wait ahead of the status.
            throw Errors.toStatus(refusal);
        }
    }

    /** A single request may be kept as long as its call. */
    @Override
    public void requestComplete() {
        if (!getMethodDescriptor().getType().clientSendsOneMessage()) {
            synchronized (counts) {
                requestBytes = 0;
                charge();
            }
        }
    }

    @Override
    public boolean limitsDecoding() {
        return true;
    }

    /** Compression and many small fields make a request far larger than it was on the wire. */
    @Override
    public boolean admitDecoded(long bytes) {
        boolean grown;
        synchronized (counts) {
            decodedBytes += bytes;
            grown = charge();
        }
        Error refusal = grown ? buffers.refusal(share) : null;
        if (refusal != null) {
            end(refusal);
            forgetDecoded();
        }
        return refusal == null && !isCancelled();
    }

    /** A stream's handler asks for more requests when it is done with the earlier ones. */
    @Override
    public void request(int requests) {
        forgetDecoded();
        super.request(requests);
    }

    private void forgetDecoded() {
        synchronized (counts) {
            decodedBytes = 0;
            charge();
        }
    }

    @Override
    public synchronized void sendMessage(A message) {
        drained();
        Error refusal = getMethodDescriptor().getType().serverSendsOneMessage() ? null : buffers.refusal(share);
        if (refusal != null) {
            end(refusal);
        }
        super.sendMessage(message);
    }

    @Override
    public void queued(long bytes) {
        synchronized (counts) {
            unreadBytes += bytes;
            charge();
        }
    }

    @Override
    protected synchronized void drained() {
        // The notification may be older than the last response.
        if (isReady()) {
            synchronized (counts) {
                unreadBytes = Math.min(unreadBytes, READY_BYTES_MAX);
                charge();
            }
        }
    }

    @Override
    protected void released() {
        synchronized (counts) {
            released = true;
            charge();
        }
    }

    /** Returns whether the charge has grown. */
    private boolean charge() {
        long bytes =
                released ? 0 : ((Math.max(requestBytes, decodedBytes) + unreadBytes) / UNIT_BYTES + 1) * UNIT_BYTES;
        long more = bytes - chargedBytes;
        chargedBytes = bytes;
        buffers.add(share, more);
        return more > 0;
    }
}
