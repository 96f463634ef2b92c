package dev.skein.server.consumer.webhook;

import dev.skein.core.tls.CredentialsException;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.GroupRules;
import dev.skein.server.audit.Audit;
import dev.skein.server.cluster.health.Readiness;
import dev.skein.server.config.WebhookConfig;
import dev.skein.server.config.allow.AllowList;
import dev.skein.server.config.allow.Destination;
import dev.skein.server.consumer.ConsumerGroups;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.runtime.NodeContext;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import dev.skein.server.runtime.outbound.BackendClient;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.StartException;
import io.netty.channel.DefaultEventLoopGroup;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one worker for each webhook that this node may send, while the node is ready and the group is not paused. A
 * worker whose definition has changed finishes its requests before its successor starts.
 *
 * <p>The host has its own thread, which starts with the first webhook, so that encoding and signing delay no client.
 */
public final class WebhookHost implements AutoCloseable {
    /** How often {@link #check} should be called. */
    public static final long CHECK_MILLIS = 200;

    private static final Logger log = LoggerFactory.getLogger(WebhookHost.class);

    /**
     * What the host uses of its node.
     *
     * @param readiness the node sends nothing while it is starting, draining, isolated or stalled
     */
    public record Parts(
            Replication replication, ConsumerGroups groups, ControlPlane control, Audit audit, Readiness readiness) {

        boolean isCurrent(ConsumerGroup group) {
            return GroupRules.find(replication.control(), nameOf(group))
                    .filter(group::equals)
                    .isPresent();
        }
    }

    private final Parts parts;
    /** A gateway sends nothing: it does not get the secrets. */
    private final boolean gateway;

    private final AllowList allowList;
    /** Null if the node may send nothing. */
    private final @Nullable BackendClient http;

    private final EventLoopGroup thread;
    private final Loops loops;
    private final WebhookWorker.Shared shared;
    private final AtomicBoolean checkQueued = new AtomicBoolean();

    // Owned by the thread, and keyed by the group's name.
    private final Map<String, GroupMembership> running = new HashMap<>();
    private final Set<String> disallowed = new HashSet<>();
    private Map<String, ConsumerGroup> defined = Map.of();

    private volatile boolean idle = true;
    private volatile boolean hasWebhooks;

    /**
     * Starts nothing before {@link #check}.
     *
     * @throws StartException if {@code node.webhooks.trust} cannot be used
     */
    public WebhookHost(NodeContext context, Parts parts) {
        WebhookConfig config = context.config().node().webhooks();
        String name = "skein-webhook-" + context.id().value();
        this.parts = parts;
        gateway = context.config().node().isGateway();
        allowList = AllowList.of(config.allow());
        http = gateway || config.allow().isEmpty() ? null : client(name + "-http", config);
        thread = new DefaultEventLoopGroup(1, new DefaultThreadFactory(name, true));
        loops = new Loops(thread);
        Loop loop = loops.of(0);
        shared = new WebhookWorker.Shared(
                loop,
                context.time(),
                new Random(context.random().nextLong()),
                new RequestSlots(config.concurrency()),
                context.metrics(),
                this::pause);
    }

    /** Starts and stops workers to match the control state and the node's readiness. Thread-safe; never blocks. */
    public void check() {
        boolean needed = hasWebhooks
                || !idle
                || parts.replication().control().getGroupsList().stream().anyMatch(WebhookHost::isWebhook);
        if (needed && !gateway && checkQueued.compareAndSet(false, true)) {
            shared.loop().execute(this::reconcile);
        }
    }

    /** Whether no worker is left, so that stopping the node repeats no request. */
    public boolean isIdle() {
        return idle;
    }

    /** Abandons the requests in progress. Other nodes send their messages again. */
    @Override
    public void close() {
        loops.close();
        if (http != null) {
            http.close();
        }
        thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    private void reconcile() {
        checkQueued.set(false);
        readDefinitions();
        boolean ready = parts.readiness().get().isEmpty();
        running.forEach((name, membership) -> {
            if (!ready || !membership.group().equals(defined.get(name))) {
                membership.stop();
            }
        });
        running.values().removeIf(GroupMembership::isOver);
        for (ConsumerGroup group : defined.values()) {
            if (ready && !group.getPaused() && !running.containsKey(nameOf(group))) {
                start(group);
            }
        }
        idle = running.isEmpty();
    }

    private void readDefinitions() {
        Map<String, ConsumerGroup> previous = defined;
        defined = parts.replication().control().getGroupsList().stream()
                .filter(WebhookHost::isWebhook)
                .collect(Collectors.toMap(WebhookHost::nameOf, group -> group));
        hasWebhooks = !defined.isEmpty();
        previous.forEach((name, group) -> {
            if (!group.equals(defined.get(name))) {
                disallowed.remove(name);
            }
            if (!defined.containsKey(name)) {
                WebhookMetrics.remove(shared.metrics(), name);
            }
        });
    }

    private void start(ConsumerGroup group) {
        String name = nameOf(group);
        if (disallowed.contains(name)) {
            return;
        }
        Destination destination = Destination.parse(group.getSpec().getWebhook().getUrl());
        if (http == null || !allowList.allows(destination)) {
            disallowed.add(name);
            log.warn(
                    "webhook {}: left to other nodes, because node.webhooks.allow does not match {}",
                    name,
                    destination);
            return;
        }
        try {
            Endpoint endpoint = new Endpoint(group.getSpec().getWebhook(), allowList, http::post, shared.time());
            GroupMembership membership = new GroupMembership(parts, group, endpoint, shared);
            running.put(name, membership);
            membership.start();
        } catch (ReplicationException refused) {
            log.debug("webhook {}: cannot join the group yet: {}", name, refused.getMessage());
        }
    }

    /** If this fails, the next response with status 410 causes another attempt. */
    private void pause(ConsumerGroup group) {
        if (!parts.isCurrent(group)) {
            return;
        }
        String name = nameOf(group);
        log.warn("webhook {}: pausing it after 410 Gone; continue with: skein groups resume {}", name, name);
        Audit.Action action = new Audit.Action("webhook", "", "group.pause", name, "name=" + name + " status=410");
        parts.audit().record(action, () -> parts.control().propose(GroupRules.pause(group, true)));
    }

    private static BackendClient client(String name, WebhookConfig config) {
        try {
            return new BackendClient(name, "node.webhooks.trust", config.trust());
        } catch (CredentialsException unusable) {
            throw new StartException(ExitCode.BAD_CONFIGURATION, String.valueOf(unusable.getMessage()), unusable);
        }
    }

    private static boolean isWebhook(ConsumerGroup group) {
        return group.getSpec().hasWebhook();
    }

    private static String nameOf(ConsumerGroup group) {
        return group.getSpec().getName();
    }
}
