package dev.skein.server;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.TimeSource;
import dev.skein.core.tls.CredentialsException;
import dev.skein.core.tls.PeerIdentity;
import dev.skein.replication.store.NativeRocks;
import dev.skein.server.config.EdgeConfig;
import dev.skein.server.config.NodeConfig;
import dev.skein.server.config.NodeEntry;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.config.TransportConfig;
import dev.skein.server.runtime.compression.CompressingTransport;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.StartException;
import dev.skein.server.runtime.tls.EdgeTls;
import dev.skein.server.runtime.tls.NodeTransport;
import dev.skein.server.runtime.tls.PeerMembership;
import dev.skein.server.runtime.tls.PeerRules;
import dev.skein.server.runtime.tls.PlaintextTransport;
import dev.skein.server.runtime.tls.TlsTransport;
import java.util.Optional;

/** Makes the configured transport. */
final class Transports {

    private Transports() {}

    /** @throws StartException when the certificates can't be used */
    static NodeTransport start(SkeinConfig config, PeerMembership members, TimeSource time, MetricRegistry metrics) {
        NodeTransport transport = uncompressed(config, members, time, metrics);
        return config.node().compression() == NodeConfig.Compression.NONE
                ? transport
                : CompressingTransport.wrap(
                        transport, config.node().self().region(), NativeRocks.parentDirectory(), metrics);
    }

    private static NodeTransport uncompressed(
            SkeinConfig config, PeerMembership members, TimeSource time, MetricRegistry metrics) {
        if (!(config.node().transport() instanceof TransportConfig.Tls tls)) {
            return new PlaintextTransport();
        }
        try {
            PeerRules rules =
                    new PeerRules(config.cluster().name(), config.cluster().regions(), members);
            return TlsTransport.start(tls, identity(config), rules, time, metrics);
        } catch (CredentialsException unusable) {
            throw new StartException(ExitCode.BAD_CONFIGURATION, unusable.getMessage(), unusable);
        }
    }

    /** @throws CredentialsException when the node couldn't start with the certificates that are there now */
    static void check(SkeinConfig config) throws CredentialsException {
        if (config.node().transport() instanceof TransportConfig.Tls tls) {
            TlsTransport.check(tls, identity(config), TimeSource.system());
        }
        Optional<EdgeConfig.Tls> edge = config.node().edge().flatMap(EdgeConfig::tls);
        if (edge.isPresent()) {
            EdgeTls.check(edge.get(), TimeSource.system());
        }
    }

    private static PeerIdentity identity(SkeinConfig config) {
        NodeEntry self = config.node().self();
        String cluster = config.cluster().name();
        return config.node().isGateway()
                ? PeerIdentity.gateway(cluster, self.region())
                : PeerIdentity.node(cluster, self.region(), self.id().value());
    }
}
