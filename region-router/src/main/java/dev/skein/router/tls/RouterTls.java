package dev.skein.router.tls;

import dev.skein.core.Checks;
import dev.skein.core.TimeSource;
import dev.skein.core.tls.CredentialFiles;
import dev.skein.core.tls.CredentialsException;
import dev.skein.core.tls.PeerIdentity;
import dev.skein.core.tls.ReloadingCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS 1.3 for a router's port and for its connections to nodes. Clients need no certificate unless that is required.
 * Gossip needs one on both ends. Changed files are loaded without a restart. Thread-safe.
 */
public final class RouterTls implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(RouterTls.class);
    private static final Duration RELOAD = Duration.ofSeconds(10);
    private static final long HANDSHAKE_SECONDS_MAX = 10;
    private static final long LOG_NANOS = Duration.ofSeconds(10).toNanos();

    private final String cluster;
    private final SslContext port;
    private final SslContext connections;
    private final CredentialWatch watch;
    private final AtomicLong loggedNanos = new AtomicLong(System.nanoTime() - LOG_NANOS);

    /**
     * Reads the files and begins to watch them.
     *
     * @param self whom the certificate must name
     * @throws CredentialsException when they can't be used
     */
    public RouterTls(CredentialFiles files, PeerIdentity self, boolean clientCertificates) throws CredentialsException {
        ReloadingCredentials credentials = ReloadingCredentials.read("--tls-", files, self, Instant.now());
        cluster = self.cluster();
        port = context(SslContextBuilder.forServer(credentials.keyManager())
                .trustManager(new ResumableTrust(credentials, (peer, engine) -> checkCluster(peer), this::refused))
                .clientAuth(clientCertificates ? ClientAuth.REQUIRE : ClientAuth.OPTIONAL));
        connections = context(SslContextBuilder.forClient()
                .keyManager(credentials.keyManager())
                .trustManager(new ResumableTrust(credentials, (peer, engine) -> checkCallee(peer), this::refused)));
        watch = new CredentialWatch(credentials, self.name(), RELOAD, TimeSource.system());
    }

    public void protect(NettyServerBuilder server) {
        server.sslContext(port).handshakeTimeout(HANDSHAKE_SECONDS_MAX, TimeUnit.SECONDS);
    }

    public void protect(NettyChannelBuilder connection) {
        connection.sslContext(connections);
    }

    /** Stands before the gossip service, which shares its port with clients. */
    public ServerInterceptor gossipGuard() {
        return new GossipGuard(this::refused);
    }

    @Override
    public void close() {
        watch.close();
    }

    private void checkCluster(PeerIdentity peer) throws CertificateException {
        if (!peer.cluster().equals(cluster)) {
            throw new CertificateException(Checks.text("cluster", peer.cluster(), cluster));
        }
    }

    private void checkCallee(PeerIdentity peer) throws CertificateException {
        checkCluster(peer);
        if (peer.role() == PeerIdentity.Role.CLIENT) {
            throw new CertificateException(Checks.text("role", "client", "node"));
        }
    }

    private void refused(String reason) {
        long now = System.nanoTime();
        long last = loggedNanos.get();
        if (now - last >= LOG_NANOS && loggedNanos.compareAndSet(last, now)) {
            log.warn("Refused {}", reason);
        }
    }

    private static SslContext context(SslContextBuilder builder) {
        try {
            return GrpcSslContexts.configure(builder, SslProvider.JDK)
                    .protocols("TLSv1.3")
                    .build();
        } catch (SSLException impossible) {
            throw new IllegalStateException("every Java platform that Skein runs on has TLS 1.3", impossible);
        }
    }
}
