package dev.skein.server.gateway.channel;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.EdgeClients;
import dev.skein.proto.admin.v1.EdgeGrant;
import dev.skein.proto.admin.v1.EdgeOptions;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.edge.v1.Error;
import dev.skein.proto.edge.v1.SubscribeRequest;
import dev.skein.server.access.Caller;
import dev.skein.server.access.ChangeRights;
import dev.skein.server.access.UserRules;
import dev.skein.server.access.token.ChannelClaims;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.gateway.hook.Hook;
import dev.skein.server.gateway.hook.Hooks;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.wire.ChangeKinds;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The decisions of {@code server.access} on a channel in the gateway's protocol, and what a subscription gets there.
 *
 * @param channel as the client wrote it
 * @param options of its namespace
 */
public record ChannelRules(String channel, EdgeOptions options) {

    /**
     * What a subscription gets.
     *
     * @param positioned whether it is told where it is
     * @param recoverable whether it may go on from there later
     * @param recovers whether it goes on where it was now
     * @param differences whether messages are sent as such
     */
    public record Granted(boolean positioned, boolean recoverable, boolean recovers, boolean differences) {}

    /** Those of a channel; of one that doesn't exist, which somebody else refuses: everything. */
    public static ChannelRules of(ShardMap shards, String channel) {
        try {
            return new ChannelRules(
                    channel,
                    shards.edge(ChannelName.parse(PrivateChannels.normalize(channel))
                            .namespace()));
        } catch (IllegalArgumentException invalid) {
            return new ChannelRules(channel, EdgeOptions.getDefaultInstance());
        }
    }

    // ---- who may

    /**
     * Why a client may not use a permission here, or null.
     *
     * @param caller null: access isn't controlled, and only the namespace's options apply
     */
    public @Nullable Error refusal(@Nullable Caller caller, Permission permission, BooleanSupplier subscribed) {
        Error off = permission == Permission.PERMISSION_HISTORY ? historyOff() : null;
        if (off != null) {
            return off;
        }
        var denied = caller == null ? forUsers().denial(permission, null, subscribed) : caller.may(permission, channel);
        return denied == null ? null : Refusal.of(denied);
    }

    /** Why a client may not subscribe without a token for the channel, or null. */
    public @Nullable Error subscribe(@Nullable Caller caller) {
        return refusal(caller, Permission.PERMISSION_SUBSCRIBE, () -> false);
    }

    /** Why nobody reads this channel's history through the gateway or the server API, or null. */
    public @Nullable Error historyOff() {
        return options.getHistory() == EdgeClients.EDGE_CLIENTS_OFF
                ? Refusal.NOT_AVAILABLE.error(
                        Checks.text("channel", channel, "one of a namespace whose edge.history isn't OFF"))
                : null;
    }

    /** Why a subscription that rests on the client's own rights must end, or null. */
    public dev.skein.proto.error.v1.@Nullable Error closedTo(@Nullable Caller caller) {
        return caller == null
                ? forUsers().denial(Permission.PERMISSION_SUBSCRIBE, null, () -> true)
                : caller.rights().mayStaySubscribed(channel);
    }

    /** Whether a subscriber may no longer be told who joins and leaves. */
    public boolean hidesPresenceFrom(@Nullable Caller caller) {
        return caller == null
                ? forUsers().denial(Permission.PERMISSION_PRESENCE, null, () -> true) != null
                : caller.rights().mayKeepWatching(channel) != null;
    }

    /** Changes whenever the options that decide for this client may have. */
    public static long revision(ShardMap shards, @Nullable Caller caller) {
        return caller == null ? shards.layoutRevision() : caller.rights().optionsRevision();
    }

    /** Why a client may not publish this, or null. The permission of a caller is checked with its quota, not here. */
    public @Nullable Error publish(
            @Nullable Caller caller, BooleanSupplier subscribed, ByteString data, Change change) {
        Error denied = caller == null ? refusal(null, ChangeRights.permission(change), subscribed) : null;
        if (denied != null) {
            return denied;
        }
        var problem =
                isUser(caller) && ChangeKinds.hasPayload(change) ? forUsers().payloadProblem(data) : null;
        return problem == null ? null : Refusal.of(problem);
    }

    /** The hook that must approve a client's own subscribe. */
    public @Nullable Hook subscribeHook(Hooks hooks, @Nullable Caller caller) {
        return isUser(caller) && forUsers().takesHook(Permission.PERMISSION_SUBSCRIBE)
                ? hooks.ofChannel(Event.SUBSCRIBE, channel)
                : null;
    }

    /** Whether the rules and hooks for users apply to a client. */
    public static boolean isUser(@Nullable Caller caller) {
        return caller == null || caller.rights().isUser();
    }

    private UserRules forUsers() {
        return new UserRules(channel, options);
    }

    // ---- what a subscription gets

    /** Whether the namespace lets anybody who asks go on where it was. */
    public boolean offersRecovery() {
        return historyOff() == null && options.getRecovery() != EdgeGrant.EDGE_GRANT_NEVER;
    }

    /** Whether this client may go on where it was. */
    public boolean recovers(@Nullable Caller caller) {
        return offersRecovery() && opensPastTo(caller);
    }

    /** Whether the option {@code history} lets a user's subscription start in the past. Empty: a guest's. */
    public boolean opensPastTo(String user) {
        return forUsers().opensPastTo(user);
    }

    private boolean opensPastTo(@Nullable Caller caller) {
        return isUser(caller) ? forUsers().opensPastTo(caller == null ? null : caller.user()) : historyOff() == null;
    }

    /** Whether somebody who asks is told where it is. */
    public boolean positions() {
        return options.getPositioning() != EdgeGrant.EDGE_GRANT_NEVER;
    }

    /** What a client gets that asks for this. An issuer's word stands above the options, except {@code history}. */
    public Granted grant(@Nullable Caller caller, SubscribeRequest request, ChannelClaims claims) {
        boolean wanted = is(claims.recovery(), options.getRecovery())
                || (request.getRecoverable() || request.getRecover()) && offersRecovery();
        boolean recoverable = wanted && opensPastTo(caller);
        boolean positioned = recoverable
                || is(claims.positioning(), options.getPositioning())
                || request.getPositioned() && positions();
        return new Granted(
                positioned,
                recoverable,
                request.getRecover() && recoverable,
                !request.getDelta().isEmpty() && options.getDifferences() != EdgeGrant.EDGE_GRANT_NEVER);
    }

    private static boolean is(@Nullable Boolean said, EdgeGrant option) {
        return said == null ? option == EdgeGrant.EDGE_GRANT_ALWAYS : said;
    }
}
