package dev.skein.server.runtime.outbound;

import dev.skein.core.text.Durations;
import dev.skein.core.text.Printable;
import dev.skein.core.tls.CredentialsException;
import dev.skein.server.config.allow.Origin;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import org.asynchttpclient.DefaultAsyncHttpClient;
import org.asynchttpclient.Dsl;
import org.asynchttpclient.ListenableFuture;
import org.asynchttpclient.RequestBuilder;
import org.asynchttpclient.netty.channel.ChannelManager;
import org.asynchttpclient.uri.Uri;

/**
 * Sends requests over HTTP/1.1 with connection reuse, a deadline for the whole exchange and a limit on the response. It
 * never follows a redirect or keeps cookies. Callers limit how many requests they have in flight. Thread-safe: all work
 * is done on the client's one event loop.
 */
public final class BackendClient implements AutoCloseable {

    /** Far below the time after which a NAT forgets a connection, and below the 5 s after which many servers close. */
    private static final Duration IDLE_MAX = Duration.ofSeconds(4);

    private static final Duration NO_TIMEOUT = Duration.ofMillis(-1);
    private static final int RESPONSE_HEADER_BYTES_MAX = 384 * 1024;
    private static final Failure CANCELLED = new Failure("the request was cancelled", false);

    private final EventLoopGroup loop;
    private final SystemResolver resolver;
    private final DefaultAsyncHttpClient http;
    private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean closed = new AtomicBoolean();

    /**
     * A request.
     *
     * @param headers each character of a value stands for one byte
     * @param timeout for connecting, sending and reading the response together
     * @param responseBytesMax a longer body is not read: the response is {@link Response#truncated}
     * @param repeatable whether it is sent once more, on a new connection, if a reused one ends without a response
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Request(
            URI url,
            Map<String, String> headers,
            byte[] body,
            Duration timeout,
            int responseBytesMax,
            boolean repeatable) {

        public Request withTimeout(Duration other) {
            return new Request(url, headers, body, other, responseBytesMax, repeatable);
        }

        /** Leaves out the URL, headers and body, which may hold secrets. */
        @Override
        public String toString() {
            return "request to " + Origin.of(url).map(Origin::host).orElse("an invalid URL");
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
    public record Failure(String reason, boolean timedOut) implements Result {
        private static final String TLS = "TLS failed: ";

        public boolean concernsTls() {
            return reason.startsWith(TLS);
        }

        private static Failure of(Throwable failure) {
            String reason = "the connection ended without a valid HTTP response";
            for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
                if (cause instanceof UnknownHostException) {
                    return new Failure("the host name does not resolve", false);
                } else if (cause instanceof SSLException) {
                    return new Failure(TLS + Printable.escape(String.valueOf(cause.getMessage())), false);
                } else if (cause instanceof ConnectException) {
                    reason = "cannot connect";
                }
            }
            return new Failure(reason, false);
        }
    }

    /**
     * Reads the trust file.
     *
     * @param name names the threads
     * @param trustOption the configuration key of {@code trust}, for messages
     * @param trust PEM file with the trusted CAs; empty: those that Java trusts
     */
    @SuppressWarnings("deprecation") // AsyncHttpClient tells the transport by the class of the group.
    public BackendClient(String name, String trustOption, Optional<Path> trust) throws CredentialsException {
        ClientTls tls = new ClientTls(trustOption, trust);
        loop = new NioEventLoopGroup(1, new DefaultThreadFactory(name, true));
        resolver = new SystemResolver(name + "-dns", loop.next());
        http = new DefaultAsyncHttpClient(Dsl.config()
                .setEventLoopGroup(loop)
                .setThreadFactory(new DefaultThreadFactory(name + "-timer", true))
                .setSslEngineFactory(tls)
                .setUseProxySelector(true)
                .setUserAgent("Skein")
                .setHttp2Enabled(false)
                .setFollowRedirect(false)
                .setCookieStore(null)
                .setEnableAutomaticDecompression(false)
                .setMaxRequestRetry(0)
                .setRequestTimeout(NO_TIMEOUT)
                .setReadTimeout(NO_TIMEOUT)
                .setPooledConnectionIdleTimeout(IDLE_MAX)
                .setHttpClientCodecMaxHeaderSize(RESPONSE_HEADER_BYTES_MAX)
                .setHttpAdditionalChannelInitializer(BackendClient::prepare)
                .build());
    }

    /**
     * Starts a POST request. The future completes within the timeout, never exceptionally, on a thread that must not be
     * blocked. Cancelling it closes the connection.
     */
    public CompletableFuture<Result> post(Request request) {
        return start("POST", request);
    }

    /** As {@link #post}, for a GET request. */
    public CompletableFuture<Result> get(Request request) {
        return start("GET", request);
    }

    /** Fails the requests in flight. Connections and threads end soon after. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            cancellations.forEach(Runnable::run);
            loop.execute(() -> {
                resolver.close();
                http.close();
            });
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    private static void prepare(Channel connection) {
        // Simple servers end their lines with LF alone, which HTTP lets a client accept.
        HttpDecoderConfig decoding = new HttpDecoderConfig()
                .setMaxHeaderSize(RESPONSE_HEADER_BYTES_MAX)
                .setStrictLineParsing(false);
        String codec = ChannelManager.HTTP_CLIENT_CODEC;
        connection.pipeline().replace(codec, codec, new HttpClientCodec(decoding, false, false));
        connection.pipeline().addBefore(ChannelManager.AHC_HTTP_HANDLER, null, new ResponseFilter());
    }

    private CompletableFuture<Result> start(String method, Request request) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        Runnable cancel = () -> result.complete(CANCELLED);
        cancellations.add(cancel);
        result.whenComplete((done, cancelled) -> cancellations.remove(cancel));
        if (closed.get()) {
            cancel.run();
            return result;
        }
        try {
            Future<?> deadline = loop.schedule(
                    () -> result.complete(
                            new Failure("no response within " + Durations.format(request.timeout()), true)),
                    request.timeout().toNanos(),
                    TimeUnit.NANOSECONDS);
            result.whenComplete((done, cancelled) -> deadline.cancel(false));
            loop.execute(() -> send(method, request, request.repeatable(), result));
        } catch (RejectedExecutionException closing) {
            cancel.run();
        }
        return result;
    }

    private void send(String method, Request request, boolean repeatable, CompletableFuture<Result> result) {
        if (result.isDone()) {
            return;
        }
        ResponseReader reader = new ResponseReader(request.responseBytesMax());
        Origin origin;
        ListenableFuture<Response> exchange;
        try {
            origin = Origin.of(request.url()).orElseThrow(IllegalArgumentException::new);
            exchange = http.executeRequest(build(method, origin, request), reader);
        } catch (IllegalArgumentException invalid) {
            // The message would repeat the header's value.
            result.complete(new Failure("the URL or a header is not valid in HTTP", false));
            return;
        }
        exchange.toCompletableFuture().whenComplete((response, failure) -> {
            if (response != null) {
                result.complete(response);
            } else if (repeatable && !result.isDone() && reader.metStaleConnection()) {
                // The other idle connections to this server have probably been dropped too.
                http.flushChannelPoolPartitions(origin::equals);
                send(method, request, false, result);
            } else {
                result.complete(Failure.of(failure));
            }
        });
        result.whenComplete((done, cancelled) -> {
            if (!exchange.isDone()) {
                exchange.cancel(true);
            }
        });
    }

    private RequestBuilder build(String method, Origin origin, Request request) {
        URI url = URI.create(request.url().toASCIIString());
        RequestBuilder builder = new RequestBuilder(method, /* disableUrlEncoding= */ true)
                .setUri(new Uri(
                        origin.scheme(),
                        null,
                        origin.host(),
                        origin.writtenPort(),
                        url.getRawPath(),
                        url.getRawQuery(),
                        null))
                .setChannelPoolPartitioning((uri, virtualHost, proxy) -> origin)
                .setNameResolver(resolver);
        request.headers().forEach((name, value) -> builder.setHeader(name, value.trim()));
        return method.equals("GET") ? builder : builder.setBody(request.body());
    }
}
