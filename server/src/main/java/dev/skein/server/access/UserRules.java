package dev.skein.server.access;

import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.EdgeClients;
import dev.skein.proto.admin.v1.EdgeGrant;
import dev.skein.proto.admin.v1.EdgeOptions;
import dev.skein.proto.admin.v1.EdgePayload;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.config.CapabilityRules;
import dev.skein.server.runtime.JsonText;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a channel's name and its namespace's options allow users, whatever their capabilities say.
 *
 * @param channel as the client wrote it
 */
public record UserRules(String channel, EdgeOptions options) {
    private static final char USERS_BEGIN = '#';

    /**
     * Why a client may not use a permission here, or null. A subscription with a token, or by the backend's order, is not checked here.
     *
     * @param user empty for a guest; null without access control, where no channel is private
     * @param subscribed whether the client is subscribed to the channel
     */
    public @Nullable Error denial(Permission permission, @Nullable String user, BooleanSupplier subscribed) {
        boolean subscribing = permission == Permission.PERMISSION_SUBSCRIBE;
        BooleanSupplier admitted = subscribing ? () -> false : subscribed;
        boolean named = user != null && !user.isEmpty();
        if (user != null && PrivateChannels.isPrivate(channel) && !admitted.getAsBoolean()) {
            return denied(permission, "only clients with a subscription token");
        }
        if (isUserLimited() && !(named && listedUsers().contains(user)) && !admitted.getAsBoolean()) {
            return denied(permission, "only the users listed in the channel name");
        }
        EdgeClients clients = option(permission);
        boolean allowed = switch (clients) {
            case EDGE_CLIENTS_UNSPECIFIED, EDGE_CLIENTS_ANYONE -> true;
            case EDGE_CLIENTS_USERS -> named;
            case EDGE_CLIENTS_SUBSCRIBERS -> admitted.getAsBoolean();
            case EDGE_CLIENTS_SUBSCRIBED_USERS -> named && admitted.getAsBoolean();
            // Includes the values of a later release.
            default -> false;
        };
        return allowed ? null : denied(permission, clients.name().replace("EDGE_CLIENTS_", ""));
    }

    /** Why a user may not publish this payload, or null. */
    public @Nullable Error payloadProblem(ByteString data) {
        boolean object = options.getPayload() == EdgePayload.EDGE_PAYLOAD_JSON_OBJECT;
        return restrictsPayload() && JsonText.problem(data.toByteArray(), object) != null
                ? Errors.of(
                        Reason.REASON_INVALID_ARGUMENT,
                        Checks.text("data", data.size() + " bytes", object ? "a JSON object" : "JSON"))
                : null;
    }

    boolean restrictsPayload() {
        return options.getPayload() == EdgePayload.EDGE_PAYLOAD_JSON
                || options.getPayload() == EdgePayload.EDGE_PAYLOAD_JSON_OBJECT;
    }

    /**
     * Whether this user's subscription may start in the past.
     *
     * @param user as for {@link #denial}
     */
    public boolean recovers(@Nullable String user) {
        return options.getRecovery() != EdgeGrant.EDGE_GRANT_NEVER && opensPastTo(user);
    }

    /** Whether the option {@code history} admits a subscriber. A recovery reads history, so it binds that too. */
    public boolean opensPastTo(@Nullable String user) {
        return denial(Permission.PERMISSION_HISTORY, user, () -> true) == null;
    }

    /** Whether a hook has a say. As in Centrifugo, a user-limited channel has no subscribe hook. */
    public boolean takesHook(Permission permission) {
        return permission != Permission.PERMISSION_SUBSCRIBE || !isUserLimited();
    }

    private boolean isUserLimited() {
        return options.getUserLimited() && channel.indexOf(USERS_BEGIN) >= 0;
    }

    private List<String> listedUsers() {
        return List.of(channel.substring(channel.indexOf(USERS_BEGIN) + 1).split(","));
    }

    private EdgeClients option(Permission permission) {
        return switch (permission) {
            case PERMISSION_SUBSCRIBE -> isUserLimited() ? EdgeClients.EDGE_CLIENTS_ANYONE : options.getSubscribe();
            case PERMISSION_PUBLISH -> options.getPublish();
            case PERMISSION_HISTORY -> options.getHistory();
            case PERMISSION_PRESENCE -> options.getPresence();
            default -> EdgeClients.EDGE_CLIENTS_ANYONE;
        };
    }

    private Error denied(Permission permission, String whom) {
        String action = switch (permission) {
            case PERMISSION_HISTORY -> "read history";
            case PERMISSION_PRESENCE -> "see presence";
            default -> CapabilityRules.word(permission);
        };
        return denied(permission, channel, "one whose namespace lets this client " + action + "; it allows " + whom);
    }

    static Error denied(Permission permission, String channel, String expected) {
        return Errors.of(
                Reason.REASON_PERMISSION_DENIED,
                Checks.text("channel", channel, expected),
                Map.of("permission", CapabilityRules.word(permission), "channel", channel));
    }
}
