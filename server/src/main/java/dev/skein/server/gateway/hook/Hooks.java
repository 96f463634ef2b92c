package dev.skein.server.gateway.hook;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.core.TimeSource;
import dev.skein.core.tls.CredentialsException;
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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A node's hooks: finds the one for an event, and owns their HTTP clients. Thread-safe. */
public final class Hooks implements AutoCloseable {

    public static final Hooks NONE = new Hooks(List.of(), List.of());

    private record Entry(Hook hook, Event event, Predicate<String> covers) {}

    private final List<Entry> entries;
    private final List<BackendClient> clients;
    private final Set<String> forwarded;

    private final RecentApprovals approvals = new RecentApprovals();
    final UserQueues readQueues = new UserQueues();

    Hooks(List<Hook> hooks, List<BackendClient> clients) {
        this.entries = hooks.stream()
                .map(hook -> new Entry(hook, hook.config().event(), scope(hook.config())))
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
        if (of(event) == null) {
            return null;
        }
        try {
            return find(
                    event, ChannelName.parse(PrivateChannels.normalize(written)).full());
        } catch (IllegalArgumentException invalid) {
            return null;
        }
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
