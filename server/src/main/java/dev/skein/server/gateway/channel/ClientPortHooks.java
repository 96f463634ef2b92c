package dev.skein.server.gateway.channel;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.skein.core.ChannelPattern;
import dev.skein.core.TimeSource;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.edge.v1.ClientInfo;
import dev.skein.proto.edge.v1.HookResult;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.access.Caller;
import dev.skein.server.access.ChannelHooks;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.gateway.hook.ClientHooks;
import dev.skein.server.gateway.hook.Hook;
import dev.skein.server.gateway.hook.HookOutcome;
import dev.skein.server.gateway.hook.Hooks;
import dev.skein.server.gateway.protocol.ApiChanges;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Asks the gateway's subscribe and publish hooks about users at the gRPC port. Thread-safe. */
public final class ClientPortHooks implements ChannelHooks {
    private static final int ID_LENGTH = 32;

    private final Hooks hooks;
    private final TimeSource time;

    public ClientPortHooks(Hooks hooks, TimeSource time) {
        this.hooks = hooks;
        this.time = time;
    }

    @Override
    public boolean cover(Permission permission, String channel) {
        return switch (permission) {
            case PERMISSION_SUBSCRIBE -> hooks.ofChannel(Event.SUBSCRIBE, channel) != null;
            case PERMISSION_PUBLISH -> hooks.ofChannel(Event.PUBLISH, channel) != null;
            default -> false;
        };
    }

    @Override
    public boolean coverAny(ChannelPattern channels) {
        return hooks.coverAny(channels);
    }

    @Override
    public boolean lackSubscribeHook(String channel) {
        Hook hook = hooks.ofChannel(Event.SUBSCRIBE, channel);
        return hook != null && hook.isMissing();
    }

    @Override
    public long revision() {
        return hooks.revision();
    }

    @Override
    public ChannelHooks.Client open(Caller caller, Loop loop) {
        return new Requests(caller, loop);
    }

    private static ChannelHooks.Denial denial(HookOutcome outcome) {
        if (outcome instanceof HookOutcome.Refused refused) {
            var error = refused.error();
            return new ChannelHooks.Denial(error(error.getTemporary(), error.getCode(), error.getMessage()), false);
        }
        Farewell farewell = ((HookOutcome.Disconnected) outcome).farewell();
        return new ChannelHooks.Denial(error(farewell.isTemporary(), farewell.code(), farewell.reason()), true);
    }

    private static Error error(boolean temporary, int code, String message) {
        String text = "refused by a hook with code " + code + ": " + Printable.excerpt(message);
        return temporary
                ? Errors.overloaded(text)
                : Errors.of(Reason.REASON_PERMISSION_DENIED, text, Map.of("hook_code", String.valueOf(code)));
    }

    private final class Requests implements ChannelHooks.Client {
        private final Caller caller;
        private final ClientHooks client;

        Requests(Caller caller, Loop loop) {
            this.caller = caller;
            this.client = new ClientHooks(hooks, loop, time, ClientHooks.GRPC, caller.clientId(), false);
            client.belongsTo(caller.tenant());
        }

        @Override
        public Runnable subscribe(String channel, LongConsumer approved, Consumer<ChannelHooks.Denial> denied) {
            client.attach(caller.connectionClaims().meta());
            Hook hook = hooks.toAsk(Event.SUBSCRIBE, channel);
            ClientHooks.Call call = client.inChannel(hook, caller.user(), channel, ByteString.EMPTY, outcome -> {
                if (!(outcome instanceof HookOutcome.Approved approval)) {
                    denied.accept(denial(outcome));
                } else if (approval.expiresMs() <= time.wallMillis()) {
                    denied.accept(denial(new HookOutcome.Refused(Refusal.EXPIRED.error())));
                } else {
                    approved.accept(approval.expiresMs());
                }
            });
            return () -> client.cancel(call);
        }

        @Override
        public void read(
                List<String> channels, boolean content, Runnable approved, Consumer<ChannelHooks.Denial> denied) {
            client.attach(caller.connectionClaims().meta());
            client.read(caller.user(), channels, content, outcome -> decided(outcome, approved, denied));
        }

        @Override
        public void count(
                List<String> channels,
                BiConsumer<String, Error> leftOut,
                Runnable done,
                Consumer<ChannelHooks.Denial> failed) {
            client.attach(caller.connectionClaims().meta());
            client.read(
                    caller.user(),
                    channels,
                    false,
                    (channel, refusal) ->
                            leftOut.accept(channel, denial(refusal).error()),
                    outcome -> decided(outcome, done, failed));
        }

        private static void decided(HookOutcome outcome, Runnable approved, Consumer<ChannelHooks.Denial> denied) {
            if (outcome instanceof HookOutcome.Approved) {
                approved.run();
            } else {
                denied.accept(denial(outcome));
            }
        }

        @Override
        public void publish(
                String channel,
                MessageBody message,
                Consumer<ChannelHooks.Approval> approved,
                Consumer<ChannelHooks.Denial> denied) {
            client.attach(caller.connectionClaims().meta());
            Hook hook = hooks.toAsk(Event.PUBLISH, channel);
            client.publish(
                    hook,
                    caller.user(),
                    ApiChanges.forHook(channel, message).setMessageId(identify(channel, message)),
                    outcome -> {
                        if (outcome instanceof HookOutcome.Approved approval) {
                            approved.accept(
                                    rewrite(message, ApiChanges.applicable(approval.result(), message.getChange())));
                        } else {
                            denied.accept(denial(outcome));
                        }
                    });
        }

        /** The user chooses the id, so it is bound to the content: a hook may skip its checks for one that it knows. */
        private String identify(String channel, MessageBody message) {
            if (message.getMessageId().isEmpty()) {
                return "";
            }
            return Hashing.sha256()
                    .newHasher()
                    .putString(caller.user() + '\0' + channel + '\0', UTF_8)
                    // The only header is the trace context, which a retry may change.
                    .putBytes(message.toBuilder().clearHeaders().build().toByteArray())
                    .hash()
                    .toString()
                    .substring(0, ID_LENGTH);
        }

        private ChannelHooks.Approval rewrite(MessageBody message, HookResult result) {
            // Without the client id, so that a retry on another connection is recognised as the same message.
            ClientInfo publisher = ClientInfo.newBuilder()
                    .setUser(caller.user())
                    .setConnInfo(caller.connectionClaims().info())
                    .build();
            ByteString data = result.getData().isEmpty() ? message.getPayload() : result.getData();
            String messageId =
                    result.getIdempotencyKey().isEmpty() ? message.getMessageId() : result.getIdempotencyKey();
            MessageBody body = Publications.body(data, publisher, result.getSkipHistory() ? "" : messageId).toBuilder()
                    .setKey(result.getKey())
                    .setIdByUser(
                            message.getIdByUser() && result.getIdempotencyKey().isEmpty())
                    .build();
            return new ChannelHooks.Approval(
                    Publications.withTags(Publications.withContext(body, message), result.getTagsMap()),
                    result.getSkipHistory());
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
