package dev.skein.server.access;

import static dev.skein.proto.admin.v1.Permission.PERMISSION_PRESENCE;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_PUBLISH;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_SUBSCRIBE;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.EdgeClients;
import dev.skein.proto.admin.v1.EdgeOptions;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.access.token.Capabilities;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.config.CapabilityRules;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one {@link Caller} may do on channels, for every front end. The credential must be valid, a capability
 * or a subscription token must grant the permission, and for a user the {@link UserRules} must allow it. Where a hook
 * has a say, a user is denied unless the front end has declared that it asks hooks.
 *
 * <p>A method whose name starts with {@code may} returns null, or why not. Owned by the caller's loop.
 */
public final class ChannelRights {
    /** Channels whose capabilities are cached; when it is full, all are forgotten. */
    private static final int CHANNELS_KNOWN_MAX = 256;

    /** What a client of the gateway is subscribed to. Channels are named in full. */
    public interface Subscriptions {
        boolean follows(String channel);

        /** Whether the valid token of a live subscription grants the permission. */
        default boolean grants(Permission permission, String channel) {
            return false;
        }
    }

    private record Known(ChannelName name, int permissions) {}

    private final Caller caller;
    private final AccessControl access;
    private final Usage connection;
    private final boolean clientPort;
    private final Map<String, Known> known = new HashMap<>();
    private @Nullable Subscriptions gateway;
    private boolean asksHooks;
    volatile Consumer<ChannelName> unsubscribed = channel -> {};

    ChannelRights(Caller caller, AccessControl access, Usage connection, boolean clientPort) {
        this.caller = caller;
        this.access = access;
        this.connection = connection;
        this.clientPort = clientPort;
    }

    /** Declares the caller a client of the gateway, which asks hooks itself. */
    public void atGateway(Subscriptions subscriptions) {
        gateway = subscriptions;
        asksHooks = true;
    }

    /** Declares that the front end asks the returned client wherever {@link #needsHook} says so. */
    public ChannelHooks.Client askHooks(Loop loop) {
        asksHooks = true;
        return access.hooks().orElseThrow().open(caller, loop);
    }

    /** Whether private channels, namespace options and hooks apply. */
    public boolean isUser() {
        return caller.grant().isUser(gateway != null);
    }

    /** See {@link Caller#user}. */
    public String user() {
        return caller.user();
    }

    /**
     * The user who must be a participant where a namespace has them; null for a service. The room's shard then decides
     * at the serial of each write and read, because only it knows who takes part there.
     */
    public @Nullable String participant() {
        return new ChangeRights(caller).isService() ? null : caller.user();
    }

    /** Refuses a participant what a room's shard cannot check, such as a pattern or the deletion of a range. */
    public @Nullable Error mayBypassRooms(String namespace, String what) {
        return participant() == null || !access.namespace(namespace).getRooms().getParticipants()
                ? null
                : Errors.of(
                        Reason.REASON_PERMISSION_DENIED,
                        Checks.text("namespace", namespace, "one without participants, or a service, for " + what));
    }

    /** The same for a channel. An invalid name is refused elsewhere. */
    public @Nullable Error mayBypassRoom(String written, String what) {
        return mayBypassRooms(namespaceOf(written).getName(), what);
    }

    /** Whether the caller's role in the room decides about moderation, in place of the permission {@code delete}. */
    boolean hasRole(String written) {
        return participant() != null && namespaceOf(written).getRooms().getParticipants();
    }

    /** Whether a list of rooms may show what a room contains. It asks no hook. */
    public boolean mayPreview(String written) {
        return (clientPort || namespaceOf(written).getEdge().getHistory() != EdgeClients.EDGE_CLIENTS_OFF)
                && denial(Permission.PERMISSION_HISTORY, written) == null
                && !needsHook(Permission.PERMISSION_HISTORY, written);
    }

    /** Checks a read of all channels of a pattern. */
    @Nullable
    Error mayReadAll(String written) {
        ChannelPattern pattern;
        try {
            pattern = ChannelPattern.parse(written);
        } catch (IllegalArgumentException invalid) {
            return Errors.of(Reason.REASON_INVALID_ARGUMENT, String.valueOf(invalid.getMessage()));
        }
        if (!caller.grant().capabilities().hasOnAll(Permission.PERMISSION_HISTORY, pattern)) {
            return UserRules.denied(
                    Permission.PERMISSION_HISTORY,
                    written,
                    "a pattern on all of which " + caller.holder() + " has the permission history");
        }
        EdgeOptions edge = access.namespace(pattern.namespace()).getEdge();
        boolean isRestricted = edge.getUserLimited()
                || new UserRules(written, edge).denial(Permission.PERMISSION_HISTORY, caller.user(), () -> false)
                        != null
                || access.hooks().filter(hooks -> hooks.coverAny(pattern)).isPresent();
        return isUser() && isRestricted
                ? UserRules.denied(
                        Permission.PERMISSION_HISTORY,
                        written,
                        "a pattern whose history no option or subscribe hook restricts")
                : null;
    }

    /** Whether the caller builds its own sections and may not act for others. The gateway names its clients itself. */
    boolean sendsAsItself() {
        return gateway == null && !new ChangeRights(caller).isService();
    }

    /**
     * Whether a hook must approve an action that is otherwise allowed. For history and presence that is the subscribe
     * hook, unless the user is subscribed.
     */
    public boolean needsHook(Permission permission, String written) {
        if (permission == Permission.PERMISSION_HISTORY || permission == PERMISSION_PRESENCE) {
            return needsHook(PERMISSION_SUBSCRIBE, written)
                    && !follows(lookUp(written).name());
        }
        return isUser()
                && access.hooks()
                        .filter(hooks -> hooks.cover(permission, written))
                        .isPresent()
                && rules(written).takesHook(permission);
    }

    /**
     * Runs the check of a unary read, and then asks the subscribe hook where it has a say. Completes with null, or why
     * not. Cancelling the result ends the hook's requests.
     */
    public CompletableFuture<@Nullable Error> approveRead(
            PartialRead<Error> read, boolean content, Loop loop, Supplier<@Nullable Error> check) {
        asksHooks = true;
        Error denied = check.get();
        asksHooks = false;
        List<String> hooked = denied != null
                ? List.of()
                : read.remaining().stream()
                        .filter(channel -> needsHook(Permission.PERMISSION_HISTORY, channel))
                        .toList();
        CompletableFuture<@Nullable Error> decision = new CompletableFuture<>();
        if (hooked.isEmpty()) {
            decision.complete(denied);
            return decision;
        }

        ChannelHooks.Client hooks = access.hooks().orElseThrow().open(caller, loop);
        Runnable asked = () -> decision.complete(read.failure() == null ? caller.problem() : read.failure());
        Consumer<ChannelHooks.Denial> failed = denial -> decision.complete(denial.error());
        loop.execute(
                content
                        ? () -> hooks.read(hooked, true, asked, failed)
                        : () -> hooks.count(hooked, read::refuse, asked, failed));
        decision.whenComplete((result, cancelled) -> loop.execute(hooks::close));
        return decision;
    }

    /** Tells the stream, on its loop, when the backend unsubscribes its user from a channel. */
    public void onUnsubscribed(Loop loop, Consumer<ChannelName> listener) {
        unsubscribed = channel -> loop.execute(() -> listener.accept(channel));
    }

    /** Counts a user's gRPC subscription for all calls of its connection, until the result is run. */
    public Runnable subscribed(String written) {
        Usage.Subscriber subscriber =
                new Usage.Subscriber(caller.holder(), lookUp(written).name());
        connection.subscribers().add(subscriber);
        return () -> connection.subscribers().remove(subscriber);
    }

    /** Checks only the capabilities, for a request that has passed the rules before. */
    public @Nullable Error mayContinue(Permission permission, String written) {
        Error problem = caller.problem();
        return problem == null ? missingPermission(permission, written) : problem;
    }

    /** Changes with the options of namespaces and the required hooks, so that open subscriptions are checked again. */
    public long optionsRevision() {
        return access.namespacesRevision()
                + access.hooks().map(ChannelHooks::revision).orElse(0L);
    }

    /** Checks an open subscription against the present capabilities and options. Its stream checks the credential. */
    public @Nullable Error mayStaySubscribed(String written) {
        // A gateway gets a missing hook with a restart, which ends its subscriptions. A gRPC port may never get it.
        boolean unapproved = gateway == null
                && needsHook(PERMISSION_SUBSCRIBE, written)
                && access.hooks().orElseThrow().lackSubscribeHook(written);
        return unapproved
                ? UserRules.denied(PERMISSION_SUBSCRIBE, written, "one whose subscribe hook this node has")
                : denialOfSubscriber(PERMISSION_SUBSCRIBE, written);
    }

    /** The same for the joins and leaves of a channel. */
    public @Nullable Error mayKeepWatching(String written) {
        return denialOfSubscriber(PERMISSION_PRESENCE, written);
    }

    /** Checks the count of viewers for a subscriber. It needs no namespace with presence, but the same rights. */
    public @Nullable Error maySeeViewers(String written) {
        Error problem = caller.problem();
        return problem == null ? mayKeepWatching(written) : problem;
    }

    private @Nullable Error denialOfSubscriber(Permission permission, String written) {
        Error missing = missingPermission(permission, written);
        return missing != null || !isUser() ? missing : rules(written).denial(permission, caller.user(), () -> true);
    }

    /** Checks a subscription, which may start {@code inPast} only where the namespace lets users recover. */
    public @Nullable Error maySubscribe(String written, boolean inPast) {
        Error denied = caller.may(PERMISSION_SUBSCRIBE, written);
        return denied == null && inPast && isUser() ? recoveryDenial(rules(written)) : denied;
    }

    /** Checks a pattern subscription. Deliver to a user only what {@link #visibleIn} accepts. */
    public @Nullable Error maySubscribe(ChannelPattern pattern, boolean inPast) {
        Error denied = mayFollowAll(pattern);
        if (denied != null || !isUser()) {
            return denied;
        }
        if (!pattern.isPrefix()) {
            return maySubscribe(pattern.prefix(), inPast);
        }
        if (access.hooks().filter(hooks -> hooks.coverAny(pattern)).isPresent()) {
            return UserRules.denied(
                    PERMISSION_SUBSCRIBE, pattern.toString(), "a pattern without a subscribe hook, or single channels");
        }
        // A prefix is not a complete list of users, so with userLimited each channel is judged on delivery.
        UserRules rules = new UserRules(
                pattern.toString(), access.namespace(pattern.namespace()).getEdge());
        denied = rules.options().getUserLimited()
                ? null
                : rules.denial(PERMISSION_SUBSCRIBE, caller.user(), () -> false);
        return denied == null && inPast ? recoveryDenial(rules) : denied;
    }

    /** The channels of a pattern that a user may subscribe to, by the namespace's present options. */
    public Predicate<String> visibleIn(ChannelPattern pattern) {
        return allowedByOptionsIn(pattern)
                .and(channel -> access.deadLetters().denial(ChannelName.parse(channel)) == null);
    }

    private Predicate<String> allowedByOptionsIn(ChannelPattern pattern) {
        String user = caller.user();
        return channel -> {
            EdgeOptions options = access.namespace(pattern.namespace()).getEdge();
            return new UserRules(channel, options).denial(PERMISSION_SUBSCRIBE, user, () -> false) == null;
        };
    }

    /** Checks a worker of a consumer group, which takes messages away from the other workers. */
    public @Nullable Error mayConsume(ChannelPattern channels) {
        return isUser()
                ? Errors.of(
                        Reason.REASON_PERMISSION_DENIED,
                        Checks.text(
                                "credential of " + caller.holder(),
                                "a user's token",
                                "an API key, or a token of an issuer with holders: services"))
                : mayFollowAll(channels);
    }

    /** At the gateway a user becomes a member by subscribing, so entering presence needs that right too. */
    @Nullable
    Error mayEnter(String written, boolean withData) {
        Error denied = mayContinue(PERMISSION_PRESENCE, written);
        denied = denied == null ? mayBypassRoom(written, "presence at the gRPC port") : denied;
        if (denied != null || !isUser()) {
            return denied;
        }
        return withData && needsHook(PERMISSION_SUBSCRIBE, written)
                ? UserRules.denied(PERMISSION_PRESENCE, written, "no member data, because it has a subscribe hook")
                : denial(PERMISSION_SUBSCRIBE, written);
    }

    /** The decision on a section, for a valid credential. */
    @Nullable
    Error denial(SectionView section) {
        // All channels of a section are of one namespace, or it is refused later.
        if (section.parts() > 0 && ((gateway == null && isUser()) || hasChanges(section.channel(0)))) {
            return denialByMessage(section);
        }
        Error denied = null;
        for (int part = 0; denied == null && part < section.parts(); part++) {
            denied = denial(PERMISSION_PUBLISH, section.channel(part));
        }
        return denied;
    }

    /** The decision on one channel, for a valid credential. */
    @Nullable
    Error denial(Permission permission, String written) {
        Error missing = missingPermission(permission, written);
        if (missing != null || !isUser()) {
            return missing;
        }
        ChannelName name = lookUp(written).name();
        NamespaceSpec namespace = access.namespace(name.namespace());
        if (permission == PERMISSION_PRESENCE && !namespace.getPresence().getEnabled()) {
            // The client is told that presence is off.
            return null;
        }
        Error denied =
                new UserRules(written, namespace.getEdge()).denial(permission, caller.user(), () -> follows(name));
        return denied == null && !asksHooks && needsHook(permission, written)
                ? UserRules.denied(permission, written, "one without a hook, because this call cannot ask it")
                : denied;
    }

    /** The credential was replaced. */
    void forget() {
        known.clear();
    }

    private @Nullable Error missingPermission(Permission permission, String written) {
        Known channel;
        try {
            channel = lookUp(written);
        } catch (IllegalArgumentException invalid) {
            return Errors.of(Reason.REASON_INVALID_CHANNEL, String.valueOf(invalid.getMessage()));
        }
        Error closed = access.deadLetters().denial(channel.name());
        if (closed != null && participant() != null) {
            return closed;
        }
        boolean granted = (channel.permissions() & Capabilities.bit(permission)) != 0
                || (gateway != null
                        && permission != PERMISSION_SUBSCRIBE
                        && gateway.grants(permission, channel.name().full()));
        return granted
                ? null
                : UserRules.denied(
                        permission,
                        written,
                        "one on which " + caller.holder() + " has the permission " + CapabilityRules.word(permission));
    }

    private @Nullable Error mayFollowAll(ChannelPattern channels) {
        Error problem = caller.problem();
        if (problem != null || caller.grant().capabilities().hasOnAll(PERMISSION_SUBSCRIBE, channels)) {
            return problem == null ? mayBypassRooms(channels.namespace(), "a pattern or a group") : problem;
        }
        return UserRules.denied(
                PERMISSION_SUBSCRIBE,
                channels.toString(),
                "a pattern on all of which " + caller.holder() + " has the permission subscribe");
    }

    private @Nullable Error denialByMessage(SectionView section) {
        try {
            for (ChannelMessages part : Section.parseFrom(section.bytes()).getChannelsList()) {
                for (MessageBody message : part.getMessagesList()) {
                    Error denied = messageDenial(part.getChannel(), message);
                    if (denied != null) {
                        return denied;
                    }
                }
            }
            return null;
        } catch (InvalidProtocolBufferException malformed) {
            return Errors.of(
                    Reason.REASON_INVALID_ARGUMENT, Checks.text("section", "malformed", "a serialised Section"));
        }
    }

    private @Nullable Error messageDenial(String channel, MessageBody message) {
        // A reader who could choose a marker's id could make another's publish a duplicate. The gateway makes its own.
        boolean choosesId = gateway == null && !message.getMessageId().isEmpty();
        Error denied = denial(choosesId ? PERMISSION_PUBLISH : ChangeRights.permission(message.getChange()), channel);
        denied = denied == null ? new ChangeRights(caller).maySend(channel, message) : denied;
        // The key would remove the message of whoever used it before. At the gateway, only a hook sets one.
        if (denied == null
                && sendsAsItself()
                && !message.getKey().isEmpty()
                && namespaceOf(channel).getRetention().getLatestPerKey()) {
            denied = missingPermission(Permission.PERMISSION_DELETE, channel);
        }
        return denied == null && checksPayloads(channel) && ChangeKinds.hasPayload(message.getChange())
                ? rules(channel).payloadProblem(message.getPayload())
                : denied;
    }

    /** The gateway has checked each payload before it built the section. */
    private boolean checksPayloads(String channel) {
        return gateway == null && isUser() && rules(channel).restrictsPayload();
    }

    private boolean hasChanges(String written) {
        return namespaceOf(written).getChanges();
    }

    private NamespaceSpec namespaceOf(String written) {
        try {
            return access.namespace(lookUp(written).name().namespace());
        } catch (IllegalArgumentException invalid) {
            return NamespaceSpec.getDefaultInstance();
        }
    }

    private @Nullable Error recoveryDenial(UserRules rules) {
        return rules.recovers(caller.user())
                ? null
                : UserRules.denied(
                        PERMISSION_SUBSCRIBE,
                        rules.channel(),
                        "a start at the latest message, because edge.history or edge.recovery does not let this user recover");
    }

    private boolean follows(ChannelName channel) {
        return gateway == null
                ? connection.subscribers().contains(new Usage.Subscriber(caller.holder(), channel))
                : gateway.follows(channel.full());
    }

    private UserRules rules(String written) {
        return new UserRules(
                written, access.namespace(lookUp(written).name().namespace()).getEdge());
    }

    private Known lookUp(String written) {
        Known channel = known.get(written);
        if (channel == null) {
            ChannelName name = ChannelName.parse(clientPort ? written : PrivateChannels.normalize(written));
            // In a private channel, a guest has only what a subscription token grants.
            boolean closed = caller.grant().isAnonymous() && PrivateChannels.isPrivate(written);
            channel = new Known(name, closed ? 0 : caller.grant().capabilities().on(name.full()));
            if (known.size() >= CHANNELS_KNOWN_MAX) {
                known.clear();
            }
            known.put(written, channel);
        }
        return channel;
    }
}
