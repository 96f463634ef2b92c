package dev.skein.server.gateway.hook;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.core.TimeSource;
import dev.skein.core.tls.CredentialsException;
import dev.skein.proto.admin.v1.RequiredHook;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.config.EdgeConfig;
import dev.skein.server.config.HookConfig;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.config.NodeConfig;
import dev.skein.server.runtime.outbound.BackendClient;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.StartException;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's hooks: finds the one for an event, and owns their HTTP clients. Where the cluster requires a hook that the
 * node lacks, it finds one that refuses everything. Thread-safe.
 */
public final class Hooks implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Hooks.class);

    private static final Hook MISSING_SUBSCRIBE = Hook.missing(Event.SUBSCRIBE);
    private static final Hook MISSING_PUBLISH = Hook.missing(Event.PUBLISH);

    public static final Hooks NONE = new Hooks(List.of(), List.of());

    private record Entry(Hook hook, Event event, Predicate<String> covers) {}

    private record Scope(Event event, ChannelPattern channels) {}

    private final List<Entry> entries;
    private final List<Scope> configured;
    private final List<BackendClient> clients;
    private final Set<String> forwarded;

    /** Required by the cluster, and not wholly covered by a configured hook. */
    private volatile List<Scope> missing = List.of();

    private final AtomicLong revision = new AtomicLong();
    private List<RequiredHook> required = List.of();

    private final RecentApprovals approvals = new RecentApprovals();
    final UserQueues readQueues = new UserQueues();

    Hooks(List<Hook> hooks, List<BackendClient> clients) {
        this.entries = hooks.stream()
                .map(hook -> new Entry(hook, hook.config().event(), scope(hook.config())))
                .toList();
        this.configured = hooks.stream()
                .map(Hook::config)
                .filter(config -> config.event().concernsChannel())
                .flatMap(config -> config.scope().stream()
                        .map(pattern -> new Scope(config.event(), ChannelPattern.parse(pattern))))
                .toList();
        this.clients = clients;
        this.forwarded = hooks.stream()
                .flatMap(hook -> hook.config().format().httpHeaders().stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * The hooks of a node's configuration. Nothing is sent before a client's first event.
     *
     * @throws StartException if a trust file is unusable
     */
    public static Hooks start(NodeConfig node, TimeSource time, MetricRegistry metrics) {
        Map<Optional<Path>, BackendClient> clients = new HashMap<>();
        List<Hook> hooks = new ArrayList<>();
        for (HookConfig config : node.edge().map(EdgeConfig::hooks).orElse(List.of())) {
            BackendClient client = clients.computeIfAbsent(config.trust(), trust -> client(node, config));
            hooks.add(new Hook(config, client::post, time, metrics));
        }
        return new Hooks(hooks, List.copyOf(clients.values()));
    }

    private static BackendClient client(NodeConfig node, HookConfig config) {
        try {
            return new BackendClient(
                    "skein-hooks-" + node.self().id().value(), config.name() + ".trust", config.trust());
        } catch (CredentialsException unusable) {
            throw new StartException(ExitCode.BAD_CONFIGURATION, String.valueOf(unusable.getMessage()), unusable);
        }
    }

    /** Takes the hooks that the cluster requires. */
    public synchronized void require(List<RequiredHook> hooks) {
        if (hooks.equals(required)) {
            return;
        }
        required = hooks;
        missing = hooks.stream()
                .map(hook -> new Scope(
                        Event.valueOf(hook.getEvent().toUpperCase(Locale.ROOT)),
                        ChannelPattern.parse(hook.getChannels())))
                .filter(wanted -> configured.stream()
                        .noneMatch(own -> own.event == wanted.event && own.channels.covers(wanted.channels)))
                .toList();
        revision.incrementAndGet();
        missing.forEach(scope -> log.warn(
                "node.edge.hooks: no {} hook for {}, which the cluster requires; this node refuses users there",
                scope.event.word(),
                scope.channels));
    }

    /** Grows with each change of the required hooks. */
    public long revision() {
        return revision.get();
    }

    /** Keeps what hooks need of the HTTP request that opens a connection. */
    public ClientRequest request(String transport, HttpHeaders headers) {
        return entries.isEmpty() ? ClientRequest.NONE : ClientRequest.of(transport, headers, forwarded);
    }

    public RecentApprovals approvals() {
        return approvals;
    }

    /** The first hook for an event, whatever its scope. */
    public @Nullable Hook of(Event event) {
        return find(event, null);
    }

    /** The hook for an event in a channel, however the client spells it. An invalid name has none. */
    public @Nullable Hook ofChannel(Event event, String written) {
        List<Scope> lacking = missing;
        if (of(event) == null && lacking.isEmpty()) {
            return null;
        }
        try {
            String channel =
                    ChannelName.parse(PrivateChannels.normalize(written)).full();
            Hook own = find(event, channel);
            return own == null
                            && lacking.stream()
                                    .anyMatch(scope -> scope.event == event && scope.channels.covers(channel))
                    ? standIn(event)
                    : own;
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }

    /** The subscribe or publish hook that {@link #ofChannel} has found, even if its requirement has ended since. */
    public Hook toAsk(Event event, String written) {
        return Objects.requireNonNullElse(ofChannel(event, written), standIn(event));
    }

    /** Whether any channel of a pattern has a subscribe hook. */
    public boolean coverAny(ChannelPattern pattern) {
        return Stream.concat(configured.stream(), missing.stream())
                .filter(scope -> scope.event == Event.SUBSCRIBE)
                .anyMatch(scope -> scope.channels.covers(pattern) || pattern.covers(scope.channels));
    }

    private static Hook standIn(Event event) {
        return event == Event.SUBSCRIBE ? MISSING_SUBSCRIBE : MISSING_PUBLISH;
    }

    public @Nullable Hook ofMethod(String method) {
        return find(Event.RPC, method);
    }

    /** Whether a hook gets this header of the connect command. */
    boolean emulates(String header) {
        return entries.stream()
                .anyMatch(each -> each.hook.config().format().emulatedHeaders().contains(header));
    }

    @Override
    public void close() {
        clients.forEach(BackendClient::close);
    }

    private @Nullable Hook find(Event event, @Nullable String subject) {
        for (Entry each : entries) {
            if (each.event == event && (subject == null || each.covers.test(subject))) {
                return each.hook;
            }
        }
        return null;
    }

    private static Predicate<String> scope(HookConfig config) {
        return config.scope().stream()
                .map(pattern -> config.event() == Event.RPC ? methods(pattern) : channels(pattern))
                .reduce(Predicate::or)
                .orElse(subject -> true);
    }

    private static Predicate<String> channels(String pattern) {
        return ChannelPattern.parse(pattern)::covers;
    }

    private static Predicate<String> methods(String pattern) {
        String prefix = pattern.substring(0, pattern.length() - 1);
        return pattern.endsWith("*") ? method -> method.startsWith(prefix) : pattern::equals;
    }
}
