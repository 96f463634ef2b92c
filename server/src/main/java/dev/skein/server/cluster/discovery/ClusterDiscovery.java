package dev.skein.server.cluster.discovery;

import dev.skein.core.Checks;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.DiscoverResponse;
import dev.skein.replication.Replication;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.nodelog.StorageRefusedException;
import dev.skein.replication.nodelog.datadir.StorageIdentity;
import dev.skein.router.RouterNode;
import dev.skein.server.config.Address;
import dev.skein.server.config.ClusterConfig;
import dev.skein.server.config.ConfigException;
import dev.skein.server.config.Founding;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.runtime.ChannelFactory;
import dev.skein.server.runtime.EventLoops;
import dev.skein.server.runtime.GrpcPort;
import dev.skein.server.runtime.House;
import dev.skein.server.runtime.PeerDirectory;
import dev.skein.server.runtime.metrics.MetricsPages;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.PortInUse;
import dev.skein.server.runtime.startup.StartException;
import dev.skein.server.runtime.tls.NodeTransport;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the {@link Founding} of this node's cluster. The first of these that has one wins: the data directory, a file
 * that still describes the directory's cluster, a seed, and a file with {@code cluster.nodes}. A node without any of
 * them waits for its seeds, or founds the cluster: see {@link FoundingSearch}.
 *
 * <p>A data directory stays with the cluster whose id it has. An empty one joins the seeds' cluster if the name is
 * right.
 */
public final class ClusterDiscovery {

    private static final Logger log = LoggerFactory.getLogger(ClusterDiscovery.class);
    private static final long ROUTER_MILLIS = 1_000;

    private final SkeinConfig file;
    private final PeerDirectory directory;
    private final EventLoops loops;
    private final NodeTransport transport;
    private final TimeSource time;
    private final ChannelFactory channels;
    private final ClusterFile memory;
    private final DiscoveryService service;

    private volatile DiscoverResponse founding = DiscoverResponse.getDefaultInstance();
    /** The founding comes from the file alone. It is not passed on until other nodes have agreed with it. */
    private volatile boolean assumed;

    public ClusterDiscovery(
            SkeinConfig file, PeerDirectory directory, EventLoops loops, NodeTransport transport, TimeSource time) {
        this.file = file;
        this.directory = directory;
        this.loops = loops;
        this.transport = transport;
        this.time = time;
        this.channels = new ChannelFactory(loops, transport);
        this.memory = new ClusterFile(file.node().dataDirectory());
        this.service = new DiscoveryService(file.cluster(), this::known, time);
    }

    /**
     * Blocks until the cluster is known.
     *
     * @return the file's configuration with the cluster part that the cluster was founded with
     * @throws StartException if the data directory or the seeds belong to another cluster
     */
    public SkeinConfig find() {
        try {
            DiscoverResponse found = search();
            SkeinConfig config = new Founding(found.getHash(), found.getFounding()).applyTo(file);
            directory.founded(config.cluster());
            directory.learn(found.getKnown());
            founding = found;
            if (!file.cluster().nodes().isEmpty() && !isDescribedByFile()) {
                log.info(
                        "the file's cluster part differs from the one that {} was founded with; its regions, nodes and"
                                + " namespaces do not change the cluster",
                        config.cluster().id());
            }
            return config;
        } catch (ConfigException invalid) {
            String problems = String.join("; ", invalid.problems());
            throw new StartException(ExitCode.BAD_CONFIGURATION, "the cluster's founding: " + problems, invalid);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new StartException(ExitCode.FAILED, "interrupted while looking for the cluster", stopping);
        }
    }

    /** For the peer port. */
    public ServerServiceDefinition service() {
        return service.bindService();
    }

    /** Keeps the directory, its stored copy and the router current until closed. Call it once the storage is open. */
    public AutoCloseable follow(Replication replication, RouterNode router, House house) {

        // An unchanged file needs no copy, and until the upgrade the directory stays as its release wrote it.
        boolean needed = !isDescribedByFile();
        PeerUpkeep upkeep = new PeerUpkeep(file.cluster().name(), directory, channels, memory, this::known);
        upkeep.start(house, () -> !file.node().isGateway() && (needed || FeatureGate.serves(replication.control())));
        house.every(ROUTER_MILLIS, () -> router.follow(directory.seeds(), directory.storageNodes()));
        return upkeep;
    }

    static DiscoverResponse describe(Founding founding) {
        return DiscoverResponse.newBuilder()
                .setHash(founding.hash())
                .setFounding(founding.text())
                .build();
    }

    private DiscoverResponse search() throws InterruptedException {
        ClusterConfig cluster = file.cluster();
        Optional<String> storedId = storedId();
        FoundingSearch search = new FoundingSearch(file, storedId, channels, time);
        boolean describes = !cluster.nodes().isEmpty() && !file.node().isGateway();
        if (storedId.isPresent() && !storedId.get().matches(cluster.name() + "-[0-9a-f]{12}")) {
            throw search.otherCluster(describes ? cluster.id() : cluster.name());
        }
        Optional<DiscoverResponse> stored = storedId.isPresent() || search.isFirstFounder()
                ? memory.read().filter(search::accepts)
                : Optional.empty();
        if (stored.isPresent()) {
            return stored.get();
        }
        if (!describes) {
            Optional<MetricsPages> probes = file.node().metrics().map(this::serveProbes);
            try {
                return search.isFirstFounder() ? foundOrJoin(search) : search.await(founder -> Optional.empty());
            } finally {
                probes.ifPresent(MetricsPages::close);
            }
        }
        DiscoverResponse own = describe(Founding.of(file));
        if (storedId.isPresent() && search.accepts(own)) {
            return own;
        }
        Optional<DiscoverResponse> told = search.askOnce().found();
        assumed = told.isEmpty();
        return told.orElse(own);
    }

    /** The wait may be long, and the node must not look dead meanwhile. */
    private MetricsPages serveProbes(String address) {
        String waiting = "waiting for a seed of cluster " + file.cluster().name();
        try {
            return MetricsPages.open(
                    Address.socket(address), new MetricsPages.Sources(() -> "", () -> "", () -> waiting));
        } catch (IOException refused) {
            throw PortInUse.orOther("node.metrics", address, refused);
        }
    }

    /** The founding is stored before any other node sees it, so that a restart cannot make a second one. */
    @SuppressWarnings("try") // the port only has to be open
    private DiscoverResponse foundOrJoin(FoundingSearch search) throws InterruptedException {
        DiscoverResponse found;
        try (GrpcPort port =
                GrpcPort.peer(file.node(), transport.guarded(List.of(service())), loops, transport::protectPeerPort)) {
            found = search.await(service::waiting);
        }
        new Founding(found.getHash(), found.getFounding()).cluster();
        try {
            memory.write(found);
        } catch (IOException failure) {
            throw unusable(failure);
        }
        return found;
    }

    private Optional<String> storedId() {
        Path data = file.node().dataDirectory();
        Path identity = data.resolve("identity");
        if (file.node().isGateway() || !Files.exists(identity)) {
            return Optional.empty();
        }
        try {
            return Optional.of(StorageIdentity.parse(data, Files.readString(identity, StandardCharsets.ISO_8859_1))
                    .cluster());
        } catch (IOException failure) {
            throw unusable(failure);
        } catch (StorageRefusedException refused) {
            throw new StartException(ExitCode.DATA_DIRECTORY_REFUSED, "node." + refused.getMessage(), refused);
        } catch (UnsupportedFormatException later) {
            throw new StartException(ExitCode.UNSUPPORTED_FORMAT, later.advice(), later);
        }
    }

    private StartException unusable(IOException failure) {
        String text = Checks.text("node.dataDirectory", file.node().dataDirectory(), "a writable directory");
        return new StartException(ExitCode.DATA_DIRECTORY_REFUSED, text + ": " + failure, failure);
    }

    private boolean isDescribedByFile() {
        return !file.cluster().nodes().isEmpty() && file.cluster().hash().equals(founding.getHash());
    }

    private DiscoverResponse known() {
        DiscoverResponse now = founding;
        return now.getHash().isEmpty() || (assumed && !directory.isComplete())
                ? DiscoverResponse.getDefaultInstance()
                : now.toBuilder().setKnown(directory.known()).build();
    }
}
