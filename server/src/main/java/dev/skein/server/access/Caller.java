package dev.skein.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Suppliers;
import com.google.common.hash.Hashing;
import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.jwt.RefusalCause;
import dev.skein.server.access.jwt.RefusedCredential;
import dev.skein.server.access.token.ConnectionClaims;
import dev.skein.server.access.token.Grant;
import dev.skein.server.config.CapabilityRules;
import dev.skein.server.runtime.loop.TimeSlices;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import io.grpc.Context;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Who is at the other end of one stream or call, and what it may do. Decisions on channels are remembered. Owned by the stream's loop;
 * a unary call has one of its own.
 */
public final class Caller implements UserStreams.Stream {

    /** The {@link #share} of services and of the node itself. */
    public static final long SERVICE_SHARE = 0;

    private static final String SUBJECT = "sub:";

    private static final Context.Key<Caller> OF_CALL = Context.key("skein-caller");

    private final AccessControl access;
    private final TimeSource time;
    private final Usage connection;
    private final boolean clientPort;

    private final ChannelRights rights;
    private volatile Grant grant;
    private Usage shared;
    private AccessState seen;
    private boolean streaming;

    /** When the backend wants the stream to end, in wall-clock milliseconds. */
    private volatile long disconnectMs = Long.MAX_VALUE;

    private volatile Runnable disconnected = () -> {};
    private final Supplier<String> clientId =
            Suppliers.memoize(() -> UUID.randomUUID().toString());
    private String authorization = "";
    private String traceParent = "";
    private String address = "";
    private Context callContext = Context.ROOT;
    private long share = SERVICE_SHARE;

    Caller(AccessControl access, Grant grant, Usage connection, TimeSource time, boolean clientPort) {
        this.clientPort = clientPort;
        this.access = access;
        this.time = time;
        this.connection = connection;
        this.grant = grant;
        this.rights = new ChannelRights(this, access, connection, clientPort);
        this.shared = access.usageOf(grant);
        // What the grant was checked against may be older than what holds now.
        this.seen = AccessState.NOTHING;
    }

    /** The caller of the gRPC call that this thread handles; null: access isn't controlled. */
    public static @Nullable Caller ofCall() {
        return OF_CALL.get();
    }

    Context in(Context context) {
        callContext = context;
        return context.withValue(OF_CALL, this);
    }

    /** Cancelled when its gRPC call ends; never at the gateway. */
    public Context callContext() {
        return callContext;
    }

    /**
     * Identifies who is charged when a node shares out sessions, subscriptions and reads. It is the same for all
     * connections of a user of one tenant, on every node. Guests cannot be told apart, so each of their connections has
     * its own.
     */
    public long share() {
        if (new ChangeRights(this).isService()) {
            return SERVICE_SHARE;
        }
        if (share == SERVICE_SHARE) {
            share = user().isEmpty()
                    ? ((long) System.identityHashCode(connection) << 1) | 1
                    : shareOfUser(nameIn(tenant(), user()));
        }
        return share;
    }

    /** Tells a user from their namesakes in other tenants. Empty for a guest. */
    public static String nameIn(String tenant, String user) {
        return tenant.isEmpty() || user.isEmpty() ? user : tenant + "\0" + user;
    }

    /** The {@link #share} of a user with this name. */
    public static long shareOfUser(String user) {
        return Hashing.sha256().hashString(user, UTF_8).asLong() | 1;
    }

    /** Without access control there is no caller, and every client is a service. */
    public static long shareOf(@Nullable Caller caller) {
        return caller == null ? SERVICE_SHARE : caller.share();
    }

    /** Who is charged for an HTTP connection. Guests, who could have any number of shares, have one together. */
    public static long connectionShareOf(@Nullable Caller caller) {
        long share = shareOf(caller);
        return caller != null && share != SERVICE_SHARE && caller.user().isEmpty() ? TimeSlices.UNIDENTIFIED : share;
    }

    /** See {@link ChannelRights#participant}. Without access control, a gateway's client is a guest. */
    public static @Nullable String participantOf(@Nullable Caller caller, boolean atGateway) {
        if (caller == null) {
            return atGateway ? "" : null;
        }
        return caller.rights.participant();
    }

    /** How many connections the caller may have on this node, by the options of namespaces. */
    public static int connectionsMaxOf(@Nullable Caller caller) {
        return caller == null || !caller.rights.isUser()
                ? Integer.MAX_VALUE
                : caller.access.connectionsMax(caller.grant);
    }

    /** The namespace that all its capabilities are in; empty if there is no such one. */
    public String tenant() {
        return grant.capabilities().tenant();
    }

    /** The tenant whose connections this one counts towards; empty for a service. */
    public String countedTenant() {
        return share() == SERVICE_SHARE ? "" : tenant();
    }

    /** How many connections its tenant's users may have on this node; 0: any number. */
    public int tenantConnectionsMax() {
        return access.namespace(tenant()).getQuota().getConnections();
    }

    @Override
    public boolean names(String namespace) {
        return grant.capabilities().named().anyMatch(namespace::equals);
    }

    /** Whether it has {@code admin} or {@code audit} for its tenant. It then has neither for the cluster. */
    public boolean managesTenant(Permission permission) {
        return (permission == Permission.PERMISSION_ADMIN || permission == Permission.PERMISSION_AUDIT)
                && !tenant().isEmpty()
                && grant.capabilities().hasOnAll(permission, ChannelPattern.parse(tenant() + ":*"));
    }

    /** The namespace that an admin's request means: the one that it names, or else the caller's own. */
    public String scope(String named) {
        return named.isEmpty() && managesTenant(Permission.PERMISSION_ADMIN) ? tenant() : named;
    }

    /** Counts an admin call, if the caller manages only its tenant. Null, or why not. */
    public @Nullable Error takeAdminCall() {
        return tenant().isEmpty() ? null : access.tenantRates().takeCall(tenant(), time.nanoTime());
    }

    /**
     * Counts a tenant's new keys or erasures, of which every node keeps a record for ever. With 0, it only checks.
     *
     * @throws ReplicationException if the tenant has made too many
     */
    public void takeLastingRecords(int count) {
        Error exceeded = tenant().isEmpty() ? null : access.tenantRates().takeRecords(tenant(), count, time.nanoTime());
        if (exceeded != null) {
            throw new ReplicationException(exceeded);
        }
    }

    /** Whether a namespace may be managed, or the cluster if the name is empty. Null, or why not. */
    public @Nullable Error mayManage(String namespace) {
        return managesTenant(Permission.PERMISSION_ADMIN) && namespace.equals(tenant()) ? problem() : mayOperate();
    }

    public ChannelRights rights() {
        return rights;
    }

    /** Keeps the credential for a request that a gateway-only node may have to relay. */
    public void keepAuthorization(String header) {
        authorization = header;
    }

    /** Empty unless it was kept. */
    public String authorization() {
        return authorization;
    }

    /** Keeps the header of that name of an HTTP request, for the messages that it publishes. */
    public void keepTraceParent(String header) {
        traceParent = header;
    }

    /** Empty unless it was kept. */
    public String traceParent() {
        return traceParent;
    }

    /** Keeps the client's network address for the audit log. */
    public void keepAddress(@Nullable SocketAddress remote) {
        address = remote instanceof InetSocketAddress internet ? internet.getHostString() : "";
    }

    /** Empty if it is unknown. */
    public String address() {
        return address;
    }

    Grant grant() {
        return grant;
    }

    /** Who it is. */
    public String holder() {
        return grant.holder();
    }

    /** Who it is, as others see it: of a token whom it names, empty for a guest, else the holder. */
    public String user() {
        if (grant.isAnonymous()) {
            return "";
        }
        return holder().startsWith(SUBJECT) ? holder().substring(SUBJECT.length()) : holder();
    }

    /** What its token says of a connection of the edge; nothing for other credentials. */
    public ConnectionClaims connectionClaims() {
        if (grant.source() instanceof Grant.Hook hook) {
            return hook.connection();
        }
        return grant.source() instanceof Grant.Token token ? token.connection() : ConnectionClaims.NONE;
    }

    /** When the credential expires, in wall-clock milliseconds; {@link Long#MAX_VALUE}: never. */
    public long expiresMs() {
        return grant.expiresMs();
    }

    /** Milliseconds until the credential expires, at least 1; 0: never. */
    public long expiresInMillis() {
        return grant.expiresMs() == Long.MAX_VALUE ? 0 : Math.max(1, grant.expiresMs() - time.wallMillis());
    }

    /** Why the credential isn't good any more, or null. Cheap: asked again and again while a stream lasts. */
    public @Nullable Error problem() {
        if (disconnectMs != Long.MAX_VALUE && disconnectMs <= time.wallMillis()) {
            // After this reason a client connects again, and the hooks decide again.
            return Errors.of(Reason.REASON_CREDENTIAL_EXPIRED, "the backend has ended this stream; connect again");
        }
        AccessState now = access.state();
        if (now == seen && grant.expiresMs() > time.wallMillis()) {
            return null;
        }
        Grant current = now.current(grant);
        if (!current.equals(grant)) {
            grant = current;
            rights.forget();
        }
        RefusedCredential problem = access.problem(grant, now);
        seen = problem == null ? now : seen;
        return problem == null ? null : problem.error();
    }

    /**
     * Whether something may be done on a channel.
     *
     * @param written the channel as the client wrote it
     * @return null, or why not
     */
    public @Nullable Error may(Permission permission, String written) {
        Error problem = problem();
        return problem == null ? rights.denial(permission, written) : problem;
    }

    /** Whether a section may be published; what is let in counts. Null, or why not. */
    @Nullable
    Error mayPublish(SectionView section) {
        Error problem = problem();
        problem = problem == null ? rights.denial(section) : problem;
        return problem == null ? take(section.messages(), section.size()) : problem;
    }

    /** Whether a channel's past may be read; it counts as a message. Null, or why not. */
    public @Nullable Error mayRead(String written) {
        Error problem = may(Permission.PERMISSION_HISTORY, written);
        return problem == null ? take(1, 0) : problem;
    }

    /** The same for many channels; each further hundred count as a message. */
    public @Nullable Error mayRead(List<String> channels) {
        if (channels.size() > Limits.UNREAD_CHANNELS_MAX) {
            return Errors.of(
                    Reason.REASON_INVALID_ARGUMENT,
                    Checks.text("channels", channels.size(), "1 to " + Limits.UNREAD_CHANNELS_MAX));
        }
        Error problem = problem();
        for (int i = 0; problem == null && i < channels.size(); i++) {
            problem = rights.denial(Permission.PERMISSION_HISTORY, channels.get(i));
        }
        return problem == null ? take(1 + channels.size() / 100, 0) : problem;
    }

    /** Whether a user may be erased from a namespace, or from the cluster if the name is empty. Null, or why not. */
    public @Nullable Error mayEraseUsers(String namespace) {
        Error problem = mayManage(namespace);
        String channels = namespace.isEmpty() ? "*" : namespace + ":*";
        return problem != null
                        || grant.capabilities().hasOnAll(Permission.PERMISSION_DELETE, ChannelPattern.parse(channels))
                ? problem
                : denied(
                        "permission",
                        "none",
                        "delete=" + channels + " for " + holder(),
                        Map.of("permission", "delete"));
    }

    /** Whether a channel's members may be asked for; it counts as a message. Null, or why not. */
    public @Nullable Error mayAsk(String written) {
        Error problem = may(Permission.PERMISSION_PRESENCE, written);
        return problem == null ? take(1, 0) : problem;
    }

    /** Whether the client may be in a channel and look like this; each change counts as a message. Null, or why not. */
    public @Nullable Error mayAttend(String written, int bytes) {
        Error problem = rights.mayEnter(written, bytes > 0);
        return problem == null ? take(1, bytes) : problem;
    }

    /** Whether a payload may be sent to a hook; it counts as a message. Null, or why not. */
    public @Nullable Error mayCallHook(int bytes) {
        Error problem = problem();
        return problem == null ? take(1, bytes) : problem;
    }

    /** Whether anything is allowed in a namespace. Null, or why not. */
    public @Nullable Error mayKnow(String namespace) {
        Error problem = problem();
        return problem != null || grant.capabilities().reach(namespace)
                ? problem
                : denied("namespace", namespace, "one in which " + holder() + " has a permission", Map.of());
    }

    /** Whether it is an API key or a service's token. */
    public boolean isService() {
        return !grant.isAnonymous() && !rights.isUser();
    }

    /** Whether the cluster may be operated. Null, or why not. */
    public @Nullable Error mayOperate() {
        return mayOperate(Permission.PERMISSION_ADMIN);
    }

    /** Whether the caller has a permission that concerns the whole cluster. Null, or why not. */
    public @Nullable Error mayOperate(Permission permission) {
        return mayOperate(List.of(permission));
    }

    /** Whether the caller has one of these permissions, on whatever channels. Null, or why not. */
    @Nullable
    Error mayOperate(List<Permission> anyOf) {
        Error problem = problem();
        if (problem != null || anyOf.stream().anyMatch(grant.capabilities()::has)) {
            return problem;
        }
        List<String> words = anyOf.stream().map(CapabilityRules::word).toList();
        return denied(
                "permission",
                "none",
                String.join(" or ", words) + " for " + holder(),
                Map.of("permission", words.get(0)));
    }

    /**
     * Whether the caller may create a key with these capabilities. Permissions that admin does not imply can only be
     * passed on, or an admin could give them to itself. Null, or why not.
     */
    public @Nullable Error mayGrant(List<Capability> capabilities) {
        for (Capability capability : capabilities) {
            for (Permission permission : capability.getPermissionsList()) {
                if (CapabilityRules.isSeparateFromAdmin(permission)
                        && !grant.capabilities().hasOnAll(permission, ChannelPattern.parse(capability.getChannels()))) {
                    String word = CapabilityRules.word(permission);
                    return denied(
                            "permission",
                            word + "=" + capability.getChannels(),
                            "one that " + holder() + " has itself; the root key has all",
                            Map.of("permission", word));
                }
            }
        }
        return null;
    }

    /** A stream begins; null, or why it may not. */
    public @Nullable Error openStream() {
        Error problem = connection.openStream();
        if (problem == null) {
            problem = shared.openStream();
            if (problem == null) {
                streaming = true;
                if (clientPort && rights.isUser()) {
                    access.userStreams().add(user(), this);
                }
            } else {
                connection.closeStream();
            }
        }
        return problem;
    }

    /** The stream has ended; more than once does no harm. */
    public void closeStream() {
        if (streaming) {
            streaming = false;
            connection.closeStream();
            shared.closeStream();
            if (clientPort) {
                access.userStreams().remove(user(), this);
            }
        }
    }

    @Override
    public void unsubscribe(ChannelName channel) {
        rights.unsubscribed.accept(channel);
    }

    @Override
    public String clientId() {
        return clientId.get();
    }

    @Override
    public synchronized void disconnectAt(long wallMillis) {
        if (disconnectMs > time.wallMillis()) {
            disconnectMs = wallMillis;
        }
        if (wallMillis <= time.wallMillis()) {
            disconnected.run();
        }
    }

    /** Sets what makes the stream ask for {@link #problem} at once. It runs on any thread, and must not block. */
    public void onDisconnected(Runnable listener) {
        disconnected = listener;
    }

    /** Goes on with a new credential of the same holder; null, or why not. */
    public @Nullable Error refresh(String authorization) {
        AccessVerdict verdict = access.authenticate(authorization, clientPort);
        if (verdict instanceof AccessVerdict.Refused refused) {
            return refused.error();
        }
        Grant newer = ((AccessVerdict.Granted) verdict).grant();
        if (!newer.holder().equals(grant.holder())) {
            return access.refuse(
                    RefusalCause.MISMATCH,
                    Checks.text(
                            "refresh.authorization", "a credential of " + newer.holder(), "one of " + grant.holder()));
        }
        if (clientPort && newer.isUser(false) != rights.isUser()) {
            // What the stream has opened was checked by other rules. After this reason, a client connects again.
            return Errors.of(
                    Reason.REASON_CREDENTIAL_EXPIRED,
                    "a stream cannot change between a user's and a service's token; connect again");
        }
        grant = newer;
        disconnectAt(Long.MAX_VALUE);
        seen = AccessState.NOTHING;
        rights.forget();
        return null;
    }

    /**
     * Another end than the credential's, from whoever has let the caller in.
     *
     * @param wallMillis {@link Long#MAX_VALUE}: none
     */
    public void endAt(long wallMillis) {
        grant = grant.endingAt(wallMillis);
        seen = AccessState.NOTHING;
    }

    private @Nullable Error take(int messages, int bytes) {
        long now = time.nanoTime();
        Error exceeded = connection.exceeded(now);
        if (exceeded == null) {
            exceeded = shared.exceeded(now);
        }
        if (exceeded == null) {
            connection.charge(messages, bytes, now);
            shared.charge(messages, bytes, now);
        }
        return exceeded;
    }

    private static Error denied(String name, String value, String expected, Map<String, String> metadata) {
        return Errors.of(Reason.REASON_PERMISSION_DENIED, Checks.text(name, value, expected), metadata);
    }
}
