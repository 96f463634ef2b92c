package dev.skein.server.access.keys;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocketFactory;

/**
 * Closes the connections of one request at its deadline. {@code HttpsURLConnection} limits only each single read, so a
 * server that sends one byte at a time could hold it for ever. It connects a plain socket and asks this factory for the
 * TLS layer; closing the plain socket ends any read.
 */
final class DeadlineSockets extends SSLSocketFactory {

    private final SSLSocketFactory tls;
    private final CompletableFuture<Boolean> deadline;

    DeadlineSockets(SSLSocketFactory tls, Duration timeout) {
        this.tls = tls;
        this.deadline =
                new CompletableFuture<Boolean>().completeOnTimeout(true, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    boolean isExpired() {
        return deadline.isDone();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // nothing more can be done for a socket that fails to close
    public Socket createSocket(Socket plain, String host, int port, boolean autoClose) throws IOException {
        deadline.thenRun(() -> close(plain));
        return tls.createSocket(plain, host, port, autoClose);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        throw layeredOnly();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) throws IOException {
        throw layeredOnly();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        throw layeredOnly();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) throws IOException {
        throw layeredOnly();
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return tls.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return tls.getSupportedCipherSuites();
    }

    private static IOException layeredOnly() {
        return new IOException("the connection closed before the TLS handshake");
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
