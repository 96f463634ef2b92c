package dev.skein.server.gateway.channel;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.EdgeClients;
import dev.skein.proto.admin.v1.EdgeGrant;
import dev.skein.proto.admin.v1.EdgeOptions;
import dev.skein.proto.admin.v1.EdgePayload;
import dev.skein.proto.edge.v1.Error;
import dev.skein.proto.edge.v1.SubscribeRequest;
import dev.skein.server.access.Caller;
import dev.skein.server.access.token.ChannelClaims;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.gateway.hook.Hook;
import dev.skein.server.gateway.hook.Hooks;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.locate.ShardMap;
import dev.skein.server.messaging.publish.JsonText;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a channel's namespace lets clients of the edge do there, now. What their credentials say is asked besides; both have to allow it.
 *
 * @param channel as the client wrote it
 * @param options of its namespace
 */
public record ChannelRules(String channel, EdgeOptions options) {

    private static final char USERS_BEGIN = '#';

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
     * Whether a client may subscribe by its own wish, without a token for the channel; null, or why not.
     *
     * @param caller null: access isn't controlled, and tokens say nothing
     */
    public @Nullable Error subscribe(@Nullable Caller caller) {
        return caller != null && isPrivate()
                ? denied("subscribe", "only clients with a subscription token")
                : subscribe(caller == null ? "" : caller.user());
    }

    private boolean isPrivate() {
        return PrivateChannels.isPrivate(channel);
    }

    /** @param user empty: nobody in particular */
    @Nullable
    Error subscribe(String user) {
        return isOfUsers()
                ? ofUsers("subscribe", user)
                : allowed(options.getSubscribe(), user, () -> false, "subscribe");
    }

    /** The hook that must approve a client's own subscribe. As in Centrifugo, a user-limited channel has none. */
    public @Nullable Hook subscribeHook(Hooks hooks) {
        return isOfUsers() ? null : hooks.ofChannel(Event.SUBSCRIBE, channel);
    }

    /** Whether its name lists who it is for. */
    private boolean isOfUsers() {
        return options.getUserLimited() && channel.indexOf(USERS_BEGIN) >= 0;
    }

    private @Nullable Error ofUsers(String what, String user) {
        String users = channel.substring(channel.indexOf(USERS_BEGIN) + 1);
        boolean named = !user.isEmpty() && List.of(users.split(",")).contains(user);
        return named ? null : denied(what, "only the users listed in the channel name");
    }

    /**
     * Whether a client may publish that; null, or why not.
     *
     * @param user empty: nobody in particular
     * @param subscribed whether it follows the channel
     */
    public @Nullable Error publish(String user, BooleanSupplier subscribed, ByteString data) {
        Error denied = inside("publish", options.getPublish(), user, subscribed);
        return denied == null && !mayBe(data)
                ? Refusal.BAD_REQUEST.error(Checks.text(
                        "data",
                        data.size() + " bytes",
                        options.getPayload() == EdgePayload.EDGE_PAYLOAD_JSON ? "JSON" : "a JSON object"))
                : denied;
    }

    private boolean mayBe(ByteString data) {
        return switch (options.getPayload()) {
            case EDGE_PAYLOAD_JSON -> JsonText.problem(data.toByteArray(), false) == null;
            case EDGE_PAYLOAD_JSON_OBJECT -> JsonText.problem(data.toByteArray(), true) == null;
            default -> true;
        };
    }

    /** Whether a client may know who is there, where presence is on; null, or why not. */
    public @Nullable Error presence(String user, BooleanSupplier subscribed) {
        return inside("see presence", options.getPresence(), user, subscribed);
    }

    /** Whether a client may read what was published; null, or why not. */
    public @Nullable Error history(String user, BooleanSupplier subscribed) {
        return hasHistory()
                ? inside("read history", options.getHistory(), user, subscribed)
                : Refusal.NOT_AVAILABLE.error(
                        Checks.text("channel", channel, "one of a namespace whose edge.history isn't OFF"));
    }

    /** Whoever may not subscribe to a channel by its own wish may do nothing else there either, unless somebody let it in. */
    private @Nullable Error inside(String what, EdgeClients clients, String user, BooleanSupplier subscribed) {
        if (isPrivate() && !user.isEmpty() && !subscribed.getAsBoolean()) {
            return denied(what, "only clients subscribed with a token");
        }
        Error denied = isOfUsers() && !subscribed.getAsBoolean() ? ofUsers(what, user) : null;
        return denied != null ? denied : allowed(clients, user, subscribed, what);
    }

    private @Nullable Error allowed(EdgeClients clients, String user, BooleanSupplier subscribed, String what) {
        boolean allowed =
                switch (clients) {
                    case EDGE_CLIENTS_UNSPECIFIED, EDGE_CLIENTS_ANYONE -> true;
                    case EDGE_CLIENTS_USERS -> !user.isEmpty();
                    case EDGE_CLIENTS_SUBSCRIBERS -> subscribed.getAsBoolean();
                    case EDGE_CLIENTS_SUBSCRIBED_USERS -> !user.isEmpty() && subscribed.getAsBoolean();
                    // Also what a later version may have written: it means less than everybody.
                    default -> false;
                };
        return allowed ? null : denied(what, word(clients));
    }

    private Error denied(String what, String whom) {
        return Refusal.PERMISSION_DENIED.error(Checks.text(
                "channel", channel, "one whose namespace lets this client " + what + "; it allows " + whom));
    }

    private static String word(EdgeClients clients) {
        return switch (clients) {
            case EDGE_CLIENTS_USERS -> "USERS";
            case EDGE_CLIENTS_SUBSCRIBERS -> "SUBSCRIBERS";
            case EDGE_CLIENTS_SUBSCRIBED_USERS -> "SUBSCRIBED_USERS";
            default -> "NOBODY";
        };
    }

    // ---- what a subscription gets

    boolean hasHistory() {
        return options.getHistory() != EdgeClients.EDGE_CLIENTS_OFF;
    }

    /** Whether somebody who asks may go on where it was. */
    public boolean recovers() {
        return hasHistory() && options.getRecovery() != EdgeGrant.EDGE_GRANT_NEVER;
    }

    /** Whether somebody who asks is told where it is. */
    public boolean positions() {
        return options.getPositioning() != EdgeGrant.EDGE_GRANT_NEVER;
    }

    /** What somebody gets who asks for that; an issuer's word stands above the namespace's. */
    public Granted grant(SubscribeRequest request, ChannelClaims claims) {
        boolean recoverable = is(claims.recovery(), options.getRecovery())
                || (request.getRecoverable() || request.getRecover()) && recovers();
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
