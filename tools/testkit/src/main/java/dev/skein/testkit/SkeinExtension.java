package dev.skein.testkit;

import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinClientBuilder;
import dev.skein.client.admin.NamespaceSpec;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives tests one real Skein node, or three regions that they can stop and restore. The nodes run in the test's JVM, on
 * free loopback ports and in a temporary directory, and have the namespace {@code default}.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final SkeinExtension skein = SkeinExtension.threeRegions().withNamespace(NamespaceSpec.named("orders"));
 *
 * @Test
 * void survivesTheLossOfARegion(SkeinClient client) {
 *     skein.region("us").stop();
 *     assertEquals(1, client.publish("orders:17", OutgoingMessage.of("paid")).join().serial());
 * }
 * }</pre>
 *
 * <p>In a static field, or with {@code @ExtendWith}, the tests of a class share the nodes and their data, and stopped
 * regions are restored after each test. In an instance field, each test gets new nodes. The nodes start at first use,
 * so a framework may ask for their addresses before JUnit calls the extension.
 *
 * <p>A parameter of type {@link SkeinClient} gets a new client, which is closed after the test, or after the class if
 * it is a parameter of a constructor or a {@code @BeforeAll} method. A parameter with an annotation, such as Spring's
 * {@code @Autowired}, is left to other extensions.
 */
public final class SkeinExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {

    private final ClusterSettings settings;
    private @Nullable TestCluster cluster;

    /** Classes and tests that are using the nodes. A nested class or a test counts in addition to its class. */
    private int users;

    /** The same as {@link #singleNode}, for {@code @ExtendWith}. */
    public SkeinExtension() {
        this(ClusterSettings.of("local"));
    }

    private SkeinExtension(ClusterSettings settings) {
        this.settings = settings;
    }

    /** One node, in the region {@code local}. */
    public static SkeinExtension singleNode() {
        return new SkeinExtension();
    }

    /** One node in each of {@code us}, {@code eu} and {@code ap}. The default home region is {@code us}. */
    public static SkeinExtension threeRegions() {
        return new SkeinExtension(ClusterSettings.of("us", "eu", "ap"));
    }

    /** A copy that also creates this namespace, with two shards unless the specification has a number. */
    public SkeinExtension withNamespace(NamespaceSpec spec) {
        return new SkeinExtension(settings.withNamespace(spec));
    }

    /**
     * A copy whose nodes require credentials. They accept {@link #apiKey}, which this extension's clients send, and
     * users' tokens for the audience {@code skein} that are signed with this HMAC secret.
     *
     * @param secret at least 32 characters
     */
    public SkeinExtension withTokenSecret(String secret) {
        return new SkeinExtension(settings.withTokenSecret(secret));
    }

    /**
     * As {@link #withTokenSecret}, for tokens that services hold: only their capabilities limit them, and they can
     * consume groups.
     */
    public SkeinExtension withServiceTokenSecret(String secret) {
        return new SkeinExtension(settings.withTokenSecret(secret).withServiceTokens());
    }

    /**
     * A copy whose nodes may also send webhooks to these URLs. By default, they may send none.
     *
     * @param prefix an entry of {@code node.webhooks.allow}, such as {@code http://127.0.0.1:*}
     */
    public SkeinExtension withWebhookAllow(String prefix) {
        return new SkeinExtension(settings.withWebhookAllow(prefix));
    }

    /**
     * A copy whose gateways ask a backend about an event, for all channels or methods. They forward the headers {@code
     * Cookie} and {@code Origin}.
     *
     * @param event {@code subscribe}, {@code sub_refresh}, {@code publish} or {@code rpc}; with
     *     {@link #withTokenSecret} also {@code connect} or {@code refresh}
     */
    public SkeinExtension withHook(String event, URI endpoint) {
        return new SkeinExtension(settings.withHook(event, endpoint));
    }

    /** A client that all tests share. The extension closes it. */
    public SkeinClient client() {
        return cluster().client();
    }

    /** A builder with the endpoints and the credential set. The caller closes what it builds. */
    public SkeinClientBuilder clientBuilder() {
        return cluster().clientBuilder();
    }

    /** The client addresses of all nodes, running or stopped, as {@code host:port}. */
    public List<String> endpoints() {
        return regions().stream().map(Region::endpoint).toList();
    }

    /** The gateway of the first region. */
    public URI gateway() {
        return regions().get(0).gateway();
    }

    /** An API key with every permission. It exists only after {@link #withTokenSecret}. */
    public String apiKey() {
        return cluster()
                .apiKey()
                .orElseThrow(() -> new IllegalStateException("apiKey: none (expected: a call of withTokenSecret)"));
    }

    /** All regions, running or stopped. */
    public List<Region> regions() {
        TestCluster running = cluster();
        return running.nodes().stream().map(node -> new Region(running, node)).toList();
    }

    /** The region of this name. */
    public Region region(String name) {
        return regions().stream()
                .filter(region -> region.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "region: " + name + " (expected: one of " + String.join(", ", settings.regions()) + ")"));
    }

    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        users++;
        context.getStore(namespace()).put(context.getUniqueId(), true);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        beforeAll(context);
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        afterAll(context);
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) throws IOException {
        // JUnit also calls this when an earlier extension failed, and beforeAll was skipped.
        if (context.getStore(namespace()).remove(context.getUniqueId()) != null) {
            users--;
        }
        TestCluster running = cluster;
        if (running == null) {
            return;
        }
        if (users > 0) {
            running.restore(running.nodes());
        } else {
            cluster = null;
            running.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == SkeinClient.class
                && parameter.getParameter().getAnnotations().length == 0;
    }

    @Override
    public SkeinClient resolveParameter(ParameterContext parameter, ExtensionContext context) {
        SkeinClient client = clientBuilder().closeTimeout(Duration.ZERO).build();
        context.getStore(namespace()).put(UUID.randomUUID(), new InjectedClient(client));
        return client;
    }

    private ExtensionContext.Namespace namespace() {
        return ExtensionContext.Namespace.create(this);
    }

    private synchronized TestCluster cluster() {
        if (cluster == null) {
            cluster = TestCluster.start(settings);
        }
        return cluster;
    }

    /** JUnit closes what is in a store: before 5.13 by the first interface, and since then by the second. */
    @SuppressWarnings("deprecation")
    private record InjectedClient(SkeinClient client)
            implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            client.close();
        }
    }
}
