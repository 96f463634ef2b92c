package dev.skein.client.internal.grpc;

import dev.skein.client.ClientTls;
import dev.skein.core.tls.CredentialsException;
import dev.skein.core.tls.KeyAndChain;
import dev.skein.core.tls.PemFile;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import javax.net.ssl.SSLException;

/** What connections are protected with. */
final class TlsContexts {

    private TlsContexts() {}

    /** @throws IllegalArgumentException when a file can't be used */
    static SslContext of(ClientTls tls) {
        SslContextBuilder builder = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .protocols("TLSv1.3");
        try {
            if (tls.trust().isPresent()) {
                builder.trustManager(
                        PemFile.read("tls.trust", tls.trust().get()).certificates());
            }
            if (tls.certificate().isPresent()) {
                KeyAndChain own = KeyAndChain.of(
                        PemFile.read("tls.certificate", tls.certificate().get()),
                        PemFile.read("tls.key", tls.key().orElseThrow()));
                builder.keyManager(own.key(), own.chain());
            }
            return builder.build();
        } catch (CredentialsException unusable) {
            throw new IllegalArgumentException(unusable.getMessage(), unusable);
        } catch (SSLException unusable) {
            throw new IllegalArgumentException("tls: " + tls + " (expected: certificates that TLS can use)", unusable);
        }
    }
}
