package dev.skein.client;

import dev.skein.client.internal.ClientSettings;
import dev.skein.client.internal.RunningClient;
import dev.skein.core.Checks;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Describes a {@link SkeinClient}. Only the endpoints are required. Not thread-safe. */
public final class SkeinClientBuilder {

    private static final int ENDPOINTS_MAX = 64;

    private List<String> endpoints = List.of();
    private Optional<String> region = Optional.empty();
    private String agent = "skein-java";
    private Optional<InetSocketAddress> httpConnectProxy = Optional.empty();
    private Optional<ClientTls> tls = Optional.empty();
    private Optional<Supplier<Credential>> credentials = Optional.empty();
    private Optional<Executor> callbackExecutor = Optional.empty();
    private Duration publishTimeout = Duration.ofSeconds(30);
    private Duration requestTimeout = Duration.ofSeconds(10);
    private Duration closeTimeout = Duration.ofSeconds(10);
    private int unansweredMessagesMax = 16_384;
    private boolean followRoutes = true;
    private boolean onlyGivenEndpoints;
    private boolean publishToLeaders;

    SkeinClientBuilder() {}

    /** Client addresses of some nodes, {@code host:port}; any of them will do, in any region. The others are learned. */
    public SkeinClientBuilder endpoints(String... endpoints) {
        return endpoints(List.of(endpoints));
    }

    /** Client addresses of some nodes, {@code host:port}. */
    public SkeinClientBuilder endpoints(List<String> endpoints) {
        Checks.check(
                !endpoints.isEmpty() && endpoints.size() <= ENDPOINTS_MAX,
                "endpoints",
                endpoints,
                "1 to " + ENDPOINTS_MAX + " of host:port");
        endpoints.forEach(endpoint -> Args.endpoint("endpoints", endpoint));
        this.endpoints = List.copyOf(endpoints);
        return this;
    }

    /** The region this client is in, when it knows. Without it, the nearest region is found by measuring. */
    public SkeinClientBuilder region(String region) {
        this.region = Optional.of(Args.name("region", region));
        return this;
    }

    /** Free text for the server's logs and status. */
    public SkeinClientBuilder agent(String agent) {
        Checks.check(agent.length() <= 128, "agent", agent.length() + " characters", "at most 128");
        this.agent = agent;
        return this;
    }

    /** Sends every connection through this proxy by HTTP CONNECT. */
    public SkeinClientBuilder httpConnectProxy(InetSocketAddress proxy) {
        this.httpConnectProxy = Optional.of(proxy);
        return this;
    }

    /** Protects every connection. Without it they are plain text, which nodes take on loopback addresses only. */
    public SkeinClientBuilder tls(ClientTls tls) {
        this.tls = Optional.of(tls);
        return this;
    }

    /** The credential for a cluster that controls access, always the same. */
    public SkeinClientBuilder credential(Credential credential) {
        return credentials(() -> credential);
    }

    /**
     * Supplies credentials for a cluster that controls access. It is asked for each new session and before the last credential
     * expires, on the callback executor, so that it may wait for an issuer. All must be of one key or one subject.
     */
    public SkeinClientBuilder credentials(Supplier<Credential> supplier) {
        this.credentials = Optional.of(supplier);
        return this;
    }

    /** Runs listeners and completes futures; default: threads of the client's own, two for listeners and two for futures. It is not shut down by the client. */
    public SkeinClientBuilder callbackExecutor(Executor executor) {
        this.callbackExecutor = Optional.of(executor);
        return this;
    }

    /** How long a publish is tried, over all reconnects, unless its options say otherwise; default 30 s. */
    public SkeinClientBuilder publishTimeout(Duration timeout) {
        this.publishTimeout = Args.timeout("publishTimeout", timeout);
        return this;
    }

    /** How long any other request is tried; default 10 s. */
    public SkeinClientBuilder requestTimeout(Duration timeout) {
        this.requestTimeout = Args.timeout("requestTimeout", timeout);
        return this;
    }

    /** How long {@link SkeinClient#close} waits for publishes in flight; default 10 s. Zero fails them at once. */
    public SkeinClientBuilder closeTimeout(Duration timeout) {
        boolean valid = !timeout.isNegative() && timeout.compareTo(Args.TIMEOUT_MAX) <= 0;
        Checks.check(valid, "closeTimeout", timeout, "0 to 1 hour");
        this.closeTimeout = timeout;
        return this;
    }

    /** Messages that may wait for an answer in all; more fail at once with {@link Reason#OVERLOADED}. Default 16,384. */
    public SkeinClientBuilder unansweredMessagesMax(int messages) {
        Checks.check(messages >= 1 && messages <= 1_000_000, "unansweredMessagesMax", messages, "1 to 1000000");
        this.unansweredMessagesMax = messages;
        return this;
    }

    /**
     * Whether to learn nodes and nearest regions from the cluster (the default), or to use only the given endpoints, in their order, and those that
     * a node names when it sends the client away or can't take it.
     */
    public SkeinClientBuilder followRoutes(boolean follow) {
        this.followRoutes = follow;
        return this;
    }

    /**
     * Whether to connect to nothing but the given endpoints, in their order; default false. Set it when they are load
     * balancers and the nodes' own addresses cannot be reached. When a node sends the client away, the client opens
     * another connection to the same endpoints. It overrides {@link #followRoutes}.
     */
    public SkeinClientBuilder onlyGivenEndpoints(boolean only) {
        this.onlyGivenEndpoints = only;
        return this;
    }

    /**
     * Whether to publish straight to each shard's leader when that is in the client's region; default false. It saves
     * the forwarding hop and its CPU time, at the cost of one more session per such node, at most 16. Set it for
     * backends that publish much. It needs {@link #followRoutes}, and changes no guarantee.
     */
    public SkeinClientBuilder publishToLeaders(boolean direct) {
        this.publishToLeaders = direct;
        return this;
    }

    /**
     * Starts the client; it connects in the background.
     *
     * @throws IllegalArgumentException when a file of {@link #tls} can't be used
     */
    public SkeinClient build() {
        Checks.check(!endpoints.isEmpty(), "endpoints", endpoints, "at least one host:port");
        Checks.check(
                !publishToLeaders || (followRoutes && !onlyGivenEndpoints),
                "publishToLeaders",
                publishToLeaders,
                "false when the client does not follow routes");
        return RunningClient.start(new ClientSettings(
                endpoints,
                region,
                agent,
                httpConnectProxy,
                tls,
                credentials,
                callbackExecutor,
                publishTimeout,
                requestTimeout,
                closeTimeout,
                unansweredMessagesMax,
                followRoutes && !onlyGivenEndpoints,
                onlyGivenEndpoints,
                publishToLeaders));
    }
}
