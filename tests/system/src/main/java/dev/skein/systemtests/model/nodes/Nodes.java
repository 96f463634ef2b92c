package dev.skein.systemtests.model.nodes;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Calls.eventually;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;
import static dev.skein.systemtests.model.nodes.Mismatch.expectEqual;

import com.codahale.metrics.Gauge;
import dev.skein.cli.rpc.OperatorCalls;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.ClusterStatus;
import dev.skein.proto.admin.v1.BalancerGrpc;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.admin.v1.GetBalancerRequest;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.embedded.EmbeddedCluster;
import dev.skein.systemtests.cluster.UserTokens;
import dev.skein.systemtests.model.reference.Model;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A real cluster in this JVM with access control, and one node at each {@link Site}. */
public final class Nodes implements AutoCloseable {

    private static final String TOKEN_SECRET = "the tokens of a model trial are signed with this";

    private final Path directory;
    private final String webhookUrl;
    private final SteppedClock clock = new SteppedClock();
    private final Map<Site, Node> nodes = new EnumMap<>(Site.class);
    private final List<Node> created = new ArrayList<>();
    private final UserClients users = new UserClients(this);
    private final EmbeddedCluster cluster;

    public Nodes(Path directory, String webhookUrl) throws IOException {
        this.directory = Files.createDirectories(directory).toAbsolutePath();
        this.webhookUrl = webhookUrl;
        Files.writeString(directory.resolve("root.key"), Node.ROOT_KEY);
        for (Site site : Site.STORAGE) {
            create(site);
        }
        String founding = "regions: [eu, us], nodes: %s, namespaces: [{name: %s, shards: 1, homeRegion: eu}]"
                .formatted(
                        created.stream()
                                .map(node -> "{" + node.identity() + "}")
                                .toList(),
                        Model.LETTER_NAMESPACE);
        cluster = EmbeddedCluster.start(
                created.stream()
                        .map(node -> config(node, founding, "id: " + node.id()))
                        .toList(),
                clock);
    }

    public SteppedClock clock() {
        return clock;
    }

    public UserClients users() {
        return users;
    }

    public Node at(Site site) {
        return Objects.requireNonNull(nodes.get(site));
    }

    /** The node at a site, or another one while that is down. */
    public Node near(Site site) {
        return running().contains(at(site)) ? at(site) : at(Site.US);
    }

    /** The client of the node that is never lost. */
    public SkeinClient operator() {
        return at(Site.US).client();
    }

    public List<Node> running() {
        return nodes.values().stream()
                .filter(node -> cluster.running().contains(node.id()))
                .toList();
    }

    /** Starts a new node, which takes the place of any earlier one at the site. */
    public void join(Site site) throws IOException {
        Node node = create(site);
        cluster.add(config(node, "seeds: ['" + at(Site.US).peer() + "']", node.identity()));
    }

    public void crash(List<Node> victims) {
        cluster.crash(victims.stream().map(Node::id).toList());
    }

    public void start(List<Node> stopped) {
        cluster.start(stopped.stream().map(Node::id).toList());
    }

    /** Waits until every survival goal is met and no replica has to move. */
    public void awaitSettled() {
        eventually(() -> {
            ClusterStatus status = await(operator().admin().status(false));
            status.namespaces().forEach(each -> expect(each.goalMet(), each.name(), each.goalText(), "its goal met"));
            expectEqual(
                    "control voters",
                    status.control().replicas().stream()
                            .filter(ClusterStatus.Replica::voter)
                            .count(),
                    3L);
            BalancerStatus balancer = new OperatorCalls(operator())
                    .call(BalancerGrpc.getGetBalancerMethod(), GetBalancerRequest.getDefaultInstance());
            expect(balancer.getMovesRunning() + balancer.getMovesPending() == 0, "balancer", balancer, "no moves");
        });
    }

    /** Steps all clocks, and waits until every storage node has confirmed the step with the others. */
    public void stepClocks(Duration step) {
        clock.step(step);
        eventually(() -> running().stream()
                .filter(node -> node.site() != Site.GATEWAY)
                .forEach(node -> {
                    Gauge<Long> offset = cluster.server(node.id()).metrics().gauge("clock.offset_millis");
                    expect(
                            offset.getValue() < step.toMillis() / 2,
                            "clock offset of " + node.id(),
                            offset.getValue(),
                            "none");
                }));
    }

    /** A token that reads and writes everything for 23 hours. Its user is also its id. */
    public String token(String user) {
        return new UserTokens(TOKEN_SECRET).sign(user, clock.now(), Map.of());
    }

    @Override
    public void close() {
        users.close();
        created.forEach(Node::closeClient);
        cluster.close();
    }

    private Node create(Site site) throws IOException {
        Node node = new Node(site, directory);
        nodes.put(site, node);
        created.add(node);
        return node;
    }

    private SkeinConfig config(Node node, String membership, String identity) {
        String role = node.site() == Site.GATEWAY
                ? "role: gateway"
                : "dataDirectory: %s, logSegmentBytes: 4MiB, webhooks: {allow: ['%s']}"
                        .formatted(quoted(node.directory()), webhookUrl);
        String text = """
                cluster: {name: model, %s}
                node: {%s, %s, transport: plaintext, eventLoopThreads: 1, edge: {listen: '%s'},
                  access: {rootKey: %s,
                    tokens: {secret: '%s', audience: skein, holders: users, allow: ['subscribe,history,publish=*']}}}
                """.formatted(
                membership, identity, role, node.gateway(), quoted(directory.resolve("root.key")), TOKEN_SECRET);
        return SkeinConfig.parse(text, node.id() + ".yaml");
    }

    private static String quoted(Path path) {
        return "'" + path.toString().replace("'", "''").replace("${", "$${") + "'";
    }
}
