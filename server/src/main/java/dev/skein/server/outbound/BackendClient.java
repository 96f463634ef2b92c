package dev.skein.server.outbound;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Printable;
import dev.skein.core.tls.CredentialsException;
import dev.skein.core.tls.PemFile;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Sends POST requests over HTTP/1.1 with connection reuse, a deadline for the whole exchange and a limit on the
 * response. It never follows a redirect, retries or keeps cookies. Callers limit how many requests they have in flight.
 * Thread-safe; {@link #post} does not block.
 */
public final class BackendClient implements AutoCloseable {

    /** They resolve host names, which blocks, and do the work of TLS. */
    private static final int THREADS_MAX = 4;

    private final ThreadPoolExecutor threads;
    private final HttpClient http;
    private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * A POST request.
     *
     * @param timeout for connecting, sending and reading the response together
     * @param responseBytesMax a longer body is not read: the response is {@link Response#truncated}
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Request(URI url, Map<String, String> headers, byte[] body, Duration timeout, int responseBytesMax) {

        /** Leaves out the URL, headers and body, which may hold secrets. */
        @Override
        public String toString() {
            return "POST to " + url.getHost();
        }
    }

    /** The outcome of a request. */
    public sealed interface Result {}

    /**
     * A response with any status.
     *
     * @param truncated whether the body exceeded the limit; it is then empty
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Response(int status, HttpHeaders headers, byte[] body, boolean truncated) implements Result {}

    /**
     * No complete response. The backend may have received the request.
     *
     * @param reason one line without the URL, safe to log
     */
    public record Failure(String reason, boolean timedOut) implements Result {}

    /**
     * Reads the trust file.
     *
     * @param name names the threads
     * @param trustOption the configuration key of {@code trust}, for messages
     * @param trust PEM file with the trusted CAs; empty: those that Java trusts
     */
    public BackendClient(String name, String trustOption, Optional<Path> trust) throws CredentialsException {
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).followRedirects(HttpClient.Redirect.NEVER);
        if (trust.isPresent()) {
            builder.sslContext(trusting(PemFile.read(trustOption, trust.get())));
        }
        threads = new ThreadPoolExecutor(
                THREADS_MAX,
                THREADS_MAX,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new ThreadFactoryBuilder()
                        .setDaemon(true)
                        .setNameFormat(name + "-%d")
                        .build(),
                new ThreadPoolExecutor.DiscardPolicy());
        threads.allowCoreThreadTimeOut(true);
        http = builder.executor(threads).build();
    }

    /**
     * Starts a request. The future completes within the timeout, never exceptionally, on a thread that must not be
     * blocked. Cancelling it closes the connection.
     */
    public CompletableFuture<Result> post(Request request) {
        CompletableFuture<HttpResponse<Optional<byte[]>>> exchange;
        try {
            exchange = http.sendAsync(build(request), info -> new LimitedBody(request.responseBytesMax()));
        } catch (IllegalArgumentException invalid) {
            // The message would repeat the header's value.
            return CompletableFuture.completedFuture(new Failure("the URL or a header is not valid in HTTP", false));
        }
        // The JDK's own timeout ends with the response's headers.
        CompletableFuture<Result> result = exchange.copy()
                .orTimeout(request.timeout().toNanos(), TimeUnit.NANOSECONDS)
                .handle((response, failure) -> result(request, response, failure));
        Runnable cancel = () -> exchange.cancel(true);
        cancellations.add(cancel);
        result.whenComplete((done, cancelled) -> {
            cancellations.remove(cancel);
            cancel.run();
        });
        if (closed) {
            cancel.run();
        }
        return result;
    }

    /** Fails the requests in flight. Java 17 closes idle connections when it collects the client. */
    @Override
    public void close() {
        closed = true;
        cancellations.forEach(Runnable::run);
        threads.shutdown();
    }

    private static HttpRequest build(Request request) {
        HttpRequest.Builder builder = HttpRequest.newBuilder(request.url())
                .timeout(request.timeout())
                .setHeader("User-Agent", "Skein")
                .POST(HttpRequest.BodyPublishers.ofByteArray(request.body()));
        request.headers().forEach(builder::setHeader);
        return builder.build();
    }

    private Result result(
            Request request, @Nullable HttpResponse<Optional<byte[]>> response, @Nullable Throwable failure) {
        if (response != null) {
            Optional<byte[]> body = response.body();
            return new Response(response.statusCode(), response.headers(), body.orElse(new byte[0]), body.isEmpty());
        }
        if (closed) {
            // The JDK reports a cancellation in several ways, depending on how far the exchange has come.
            return new Failure("the request was cancelled", false);
        }
        String reason = "the request failed";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof TimeoutException || cause instanceof HttpTimeoutException) {
                return new Failure("no response within " + Durations.format(request.timeout()), true);
            } else if (cause instanceof UnresolvedAddressException) {
                return new Failure("the host name does not resolve", false);
            } else if (cause instanceof SSLException) {
                return new Failure("TLS failed: " + Printable.escape(String.valueOf(cause.getMessage())), false);
            } else if (cause instanceof ConnectException) {
                reason = "cannot connect";
            } else if (cause instanceof IOException) {
                reason = "the connection ended without a valid HTTP response";
            }
        }
        return new Failure(reason, false);
    }

    private static SSLContext trusting(PemFile file) throws CredentialsException {
        try {
            KeyStore authorities = KeyStore.getInstance("PKCS12");
            authorities.load(null, null);
            for (X509Certificate each : file.certificates()) {
                authorities.setCertificateEntry("authority-" + authorities.size(), each);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(authorities);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException unsupported) {
            throw new IllegalStateException("this Java runtime lacks a standard TLS algorithm", unsupported);
        }
    }
}
