package dev.skein.server.access;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Quota;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.control.DeadLetterChannels;
import dev.skein.server.access.jwt.RefusalCause;
import dev.skein.server.access.jwt.RefusedCredential;
import dev.skein.server.access.jwt.TokenTimes;
import dev.skein.server.access.keys.AccessFileException;
import dev.skein.server.access.keys.Issuer;
import dev.skein.server.access.token.ChannelGrant;
import dev.skein.server.access.token.Grant;
import dev.skein.server.access.token.TokenVerifier;
import dev.skein.server.config.AccessConfig;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Judges credentials and remembers who uses how much. One for a node, for every front that clients come through. Thread-safe;
 * judging never blocks.
 */
public final class AccessControl implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(AccessControl.class);

    /** Tokens whose signature needn't be checked again; when it is full, all are forgotten. */
    private static final int TOKENS_KNOWN_MAX = 4_096;

    private static final String SCHEMES = "Bearer TOKEN or apikey KEY";

    private final AccessConfig config;
    private final TimeSource time;
    private final Optional<RootKey> root;
    private final Optional<Grant> guest;
    private final TokenVerifier tokens;
    private final RefusalCounts refusals;
    private final Map<String, Grant> verified = new ConcurrentHashMap<>();

    /** Of keys that have a quota, by their id; others count nothing. */
    private final Map<String, Usage> usage = new ConcurrentHashMap<>();

    private final UserStreams userStreams = new UserStreams();
    private final TenantRates tenantRates = new TenantRates();
    private final UserBuffers buffers = new UserBuffers();

    /** Open streams whose services do not watch the credential. */
    private final Set<RevocableCall<?, ?>> calls = ConcurrentHashMap.newKeySet();

    private volatile Optional<ChannelHooks> hooks = Optional.empty();
    private volatile BooleanSupplier outdated = () -> false;
    private volatile Map<String, NamespaceSpec> namespaces = Map.of();

    private final AtomicLong namespacesRevision = new AtomicLong();

    /** The namespaces that limit a user's connections. */
    private volatile List<NamespaceSpec> limitingConnections = List.of();

    private volatile DeadLetterChannels deadLetters = DeadLetterChannels.NONE;
    private volatile AccessState state;
    private String lastProblem = "";

    /**
     * Reads the files. Fetches nothing before the first {@link #reload}.
     *
     * @throws AccessFileException when one of them can't be used
     */
    public AccessControl(AccessConfig config, TimeSource time, MetricRegistry metrics) throws AccessFileException {
        this.config = config;
        this.time = time;
        root = config.rootKey().isPresent()
                ? Optional.of(RootKey.read(config.rootKey().get()))
                : Optional.empty();
        guest = config.guests().map(Grant::ofGuest);
        state = AccessState.NOTHING.with(ConfiguredKeys.read(config.apiKeys()));
        refusals = new RefusalCounts(time, metrics);
        tokens = new TokenVerifier(config.issuers(), config.guests().orElse(List.of()), time, this::keysChanged);
        tokens.registerMetrics(metrics);
        metrics.gauge("users.buffered.bytes", () -> buffers::total);
    }

    /** Applies the node's hooks to users outside the gateway. Call it before the ports open. */
    public void useHooks(ChannelHooks started) {
        hooks = Optional.of(started);
    }

    /** Refuses the credentials that can be revoked while the control state may lack a revocation that has succeeded. */
    public void refuseWhile(BooleanSupplier isOutdated) {
        outdated = isOutdated;
    }

    Optional<ChannelHooks> hooks() {
        return hooks;
    }

    /** Takes over a newer control state. */
    public synchronized void update(ControlState control) {
        deadLetters = DeadLetterChannels.of(control);
        state = state.with(control);
        Map<String, NamespaceSpec> before = namespaces;
        namespaces = control.getNamespacesList().stream()
                .map(Namespace::getSpec)
                .collect(Collectors.toUnmodifiableMap(NamespaceSpec::getName, spec -> spec));
        if (!namespaces.equals(before)) {
            namespacesRevision.incrementAndGet();
        }
        limitingConnections = namespaces.values().stream()
                .filter(spec -> spec.getRooms().getUserConnectionsMax() != 0)
                .toList();
        usage.keySet().removeIf(id -> !state.keys().containsKey(id));
        tenantRates.keepOnly(namespaces.keySet());
    }

    /**
     * Ends idle streams of revoked credentials, reads key files again and starts the fetches that are due. Unusable
     * files change nothing. Reads a disk.
     */
    public void reload() {
        calls.forEach(RevocableCall::check);
        tokens.tick();
        try {
            take(ConfiguredKeys.read(config.apiKeys()));
        } catch (AccessFileException unfit) {
            logOnce(String.valueOf(unfit.getMessage()));
        }
    }

    /**
     * Judges a credential at the gateway.
     *
     * @param authorization {@code Bearer TOKEN} or {@code apikey KEY}; null: none was given, as by a guest
     */
    public AccessVerdict authenticate(@Nullable String authorization) {
        return authenticate(authorization, false);
    }

    /** Admits a client that the connect hook has accepted. An anonymous one gets the capabilities of guests. */
    public AccessVerdict admit(Grant.Hook hook, List<Capability> allow, long expiresMs) {
        try {
            List<Capability> granted =
                    hook.subject().isEmpty() ? config.guests().orElse(List.of()) : allow;
            return new AccessVerdict.Granted(checked(Grant.ofHook(hook, granted, expiresMs)));
        } catch (RefusedCredential refused) {
            return new AccessVerdict.Refused(refusals.record(refused));
        }
    }

    /** Checks the API keys that one request offers, until one is valid. Counts one refusal at most. */
    public AccessVerdict authenticateApiKeys(List<String> offered) {
        RefusedCredential first = null;
        for (String key : offered) {
            try {
                return new AccessVerdict.Granted(checked(apiKey(key)));
            } catch (RefusedCredential refused) {
                first = first == null ? refused : first;
            }
        }
        String expected = "the header X-API-Key, Authorization: apikey KEY, or the parameter api_key";
        return new AccessVerdict.Refused(refusals.record(
                first != null ? first : new RefusedCredential(RefusalCause.MISSING, "API key", "missing", expected)));
    }

    /** Whether {@link #authenticateApiKeys} would grant a key. It records no refusal. */
    public boolean hasBackendKey(List<String> offered) {
        return offered.stream().anyMatch(this::isBackendKey);
    }

    private boolean isBackendKey(String key) {
        try {
            checked(apiKey(key));
            return true;
        } catch (RefusedCredential refused) {
            return false;
        }
    }

    /** Judges a token that lets somebody follow one channel. */
    public ChannelVerdict channelToken(String token) {
        try {
            requireControlState();
            ChannelGrant grant = tokens.verifyChannel(token);
            if (isRevoked(grant)) {
                throw AccessState.revoked(grant.token());
            }
            return new ChannelVerdict.Granted(grant);
        } catch (RefusedCredential refused) {
            return new ChannelVerdict.Refused(refusals.record(refused));
        }
    }

    /** Counts and logs a refusal that the caller decided on; returns its error. */
    public Error refuse(RefusalCause cause, String message) {
        return refusals.record(new RefusedCredential(cause, message));
    }

    /** Whether a channel's token that was good has been taken back. */
    public boolean isRevoked(ChannelGrant grant) {
        return state.isRevoked(grant);
    }

    /** A stream's or call's view, once its credential was found good. */
    public Caller caller(Grant grant, Usage connection) {
        return caller(grant, connection, false);
    }

    /** A connection's part of the quotas. */
    public Usage newConnection() {
        return Usage.ofConnection(config.connection(), time);
    }

    /** Stops fetching keys. */
    @Override
    public void close() {
        tokens.close();
    }

    public List<String> issuersWithoutKeys() {
        return tokens.issuersWithoutKeys();
    }

    /** @param clientPort whether credentials that are only for the gateway are refused */
    AccessVerdict authenticate(@Nullable String authorization, boolean clientPort) {
        try {
            Grant grant = authorization == null ? guest(clientPort) : checked(grantOf(authorization));
            if (clientPort && !grant.isForClientPort()) {
                throw new RefusedCredential(
                        RefusalCause.NOT_ACCEPTED,
                        "credential of " + grant.holder(),
                        "valid at the gateway only",
                        "a user's token or an API key whose entry in node.access has clientPort: true");
            }
            return new AccessVerdict.Granted(grant);
        } catch (RefusedCredential refused) {
            return new AccessVerdict.Refused(refusals.record(refused));
        }
    }

    Caller caller(Grant grant, Usage connection, boolean clientPort) {
        return new Caller(this, grant, connection, time, clientPort);
    }

    /** Changes after the result of {@link #namespace} has, for any name. */
    long namespacesRevision() {
        return namespacesRevision.get();
    }

    /** The defaults for a namespace that does not exist. */
    NamespaceSpec namespace(String name) {
        return namespaces.getOrDefault(name, NamespaceSpec.getDefaultInstance());
    }

    /** Of this node. */
    TenantRates tenantRates() {
        return tenantRates;
    }

    DeadLetterChannels deadLetters() {
        return deadLetters;
    }

    /** The lowest limit of connections in the namespaces that a user's credential reaches. */
    int connectionsMax(Grant grant) {
        int max = Integer.MAX_VALUE;
        for (NamespaceSpec spec : limitingConnections) {
            if (grant.capabilities().reach(spec.getName())) {
                max = Math.min(max, spec.getRooms().getUserConnectionsMax());
            }
        }
        return max;
    }

    public UserStreams userStreams() {
        return userStreams;
    }

    public UserBuffers buffers() {
        return buffers;
    }

    Set<RevocableCall<?, ?>> calls() {
        return calls;
    }

    AccessState state() {
        return state;
    }

    Usage usageOf(Grant grant) {
        boolean limited = !grant.quota().equals(Quota.getDefaultInstance());
        return limited && grant.source() instanceof Grant.ApiKey key
                ? usage.computeIfAbsent(
                        key.stored().getKey().getId(), id -> new Usage(grant.holder(), grant.quota(), time))
                : new Usage(grant.holder(), Quota.getDefaultInstance(), time);
    }

    /** Why a grant given earlier isn't good any more, or null. */
    @Nullable
    RefusedCredential problem(Grant grant, AccessState now) {
        RefusedCredential revoked = now.revoked(grant);
        return revoked == null && grant.expiresMs() <= time.wallMillis()
                ? TokenTimes.expired("credential of " + grant.holder(), grant.expiresMs(), time.wallMillis())
                : revoked;
    }

    private Grant guest(boolean clientPort) throws RefusedCredential {
        if (clientPort || guest.isEmpty()) {
            throw new RefusedCredential(RefusalCause.MISSING, "authorization", "missing", SCHEMES);
        }
        return guest.get();
    }

    private Grant grantOf(String authorization) throws RefusedCredential {
        int blank = authorization.indexOf(' ');
        String scheme = authorization.substring(0, Math.max(0, blank)).toLowerCase(Locale.ROOT);
        String credential = authorization.substring(blank + 1).strip();
        return switch (scheme) {
            case "bearer" -> token(credential);
            case "apikey" -> apiKey(credential);
            default -> throw new RefusedCredential(RefusalCause.MALFORMED, "authorization", "unknown scheme", SCHEMES);
        };
    }

    private Grant checked(Grant grant) throws RefusedCredential {
        RefusedCredential problem = problem(grant, state);
        if (problem != null) {
            throw problem;
        }
        return grant;
    }

    private Grant apiKey(String credential) throws RefusedCredential {
        int dot = credential.indexOf('.');
        String id = credential.substring(0, Math.max(0, dot));
        String secret = credential.substring(dot + 1);
        if (root.isPresent() && id.equals(RootKey.ID) && root.get().isSecret(secret)) {
            return RootKey.GRANT;
        }
        Grant configured = state.configured().find(credential);
        if (configured != null) {
            return configured;
        }
        requireControlState();
        Grant grant = state.keys().get(id);
        if (grant != null && grant.source() instanceof Grant.ApiKey key && KeyMint.isSecretOf(key.stored(), secret)) {
            return grant;
        }
        throw new RefusedCredential(
                RefusalCause.UNKNOWN_API_KEY,
                "API key",
                "unknown or revoked",
                "a key from skein keys create or node.access.apiKeys");
    }

    private Grant token(String token) throws RefusedCredential {
        if (!config.issuers().isEmpty()) {
            requireControlState();
        }
        boolean cacheable = token.length() <= Issuer.STRICT_TOKEN_CHARS_MAX;
        Grant before = cacheable ? verified.get(token) : null;
        // The grant may outlive the token (expire_at), and its key may have moved to another issuer.
        if (before != null
                && before.source() instanceof Grant.Token source
                && source.times().expiresMs() > time.wallMillis()
                && source.issuer().hasKey(source.key())) {
            return before;
        }
        Grant grant = tokens.verify(token);
        if (cacheable) {
            if (verified.size() >= TOKENS_KNOWN_MAX) {
                verified.clear();
            }
            verified.put(token, grant);
        }
        return grant;
    }

    private void requireControlState() throws RefusedCredential {
        if (!state.known() || outdated.getAsBoolean()) {
            throw new RefusedCredential(
                    RefusalCause.STARTING,
                    "the node has not received the cluster's API keys and revocations yet; try again");
        }
    }

    /** A new state object makes every caller check its grant again. */
    private synchronized void keysChanged() {
        state = state.with(state.configured());
    }

    private synchronized void take(ConfiguredKeys read) {
        lastProblem = "";
        if (!read.sources().equals(state.configured().sources())) {
            state = state.with(read);
            log.info("node.access.apiKeys: loaded a changed key file");
        }
    }

    private synchronized void logOnce(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            log.warn("{}; the previous keys stay in use", problem);
        }
    }
}
