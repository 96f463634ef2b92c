package dev.skein.server.gateway.session;

import com.google.protobuf.ByteString;
import dev.skein.proto.edge.v1.ClientInfo;
import dev.skein.proto.edge.v1.Error;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.server.access.ChannelRights;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.hook.ClientHooks;
import dev.skein.server.gateway.hook.ClientRequest;
import dev.skein.server.gateway.hook.HookOutcome;
import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.runtime.loop.Loop;
import java.net.SocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The client of one session: its identity, and how to respond to it or disconnect it. Owned by the session's loop. */
final class ClientConnection {
    private final EdgeParts parts;
    private final Loop loop;
    private final Transport transport;
    private final ClientRequest opening;
    private final Owner owner;
    private final String id = UUID.randomUUID().toString();

    private ClientInfo info = ClientInfo.getDefaultInstance();

    /** Null until a hook is asked. */
    private @Nullable ClientHooks hooks;

    private boolean ended;
    private boolean extensions;
    private String tenant = "";

    /** What the parts of a session ask of the whole. */
    interface Owner {
        /** Ends the session, and tells the client why. */
        void close(Farewell farewell);

        void refuseConnect(int commandId, Error error);

        ChannelRights.Subscriptions subscriptions();

        /** What others are told about the client in one channel; empty if nothing. */
        ByteString channelInfo(String channel);
    }

    ClientConnection(EdgeParts parts, Loop loop, Transport transport, ClientRequest opening, Owner owner) {
        this.parts = parts;
        this.loop = loop;
        this.transport = transport;
        this.opening = opening;
        this.owner = owner;
    }

    String id() {
        return id;
    }

    @Nullable
    SocketAddress address() {
        return opening.address();
    }

    Loop loop() {
        return loop;
    }

    ChannelRights.Subscriptions subscriptions() {
        return owner.subscriptions();
    }

    /** The client has authenticated. */
    void identify(String user, ByteString connectionInfo) {
        info = ClientInfo.newBuilder()
                .setUser(user)
                .setClient(id)
                .setConnInfo(connectionInfo)
                .build();
    }

    Codec codec() {
        return transport.codec();
    }

    /** Who it is, as others see it. */
    ClientInfo info() {
        return info;
    }

    /** The same in one channel. */
    ClientInfo info(String channel) {
        ByteString ofChannel = owner.channelInfo(channel);
        return ofChannel.isEmpty()
                ? info
                : info.toBuilder().setChanInfo(ofChannel).build();
    }

    /** Others are told this of it from now on. */
    void changeInfo(ByteString connectionInfo) {
        info = info.toBuilder().setConnInfo(connectionInfo).build();
    }

    void belongsTo(String tenant) {
        this.tenant = tenant;
    }

    ClientHooks hooks() {
        if (hooks == null) {
            hooks = new ClientHooks(parts.hooks(), loop, parts.time(), opening, id, codec().isText());
        }
        hooks.belongsTo(tenant);
        return hooks;
    }

    /** Acts on a hook's outcome that is no approval: ends the session, or passes the error on. */
    void decline(HookOutcome outcome, Consumer<Error> refusals) {
        if (outcome instanceof HookOutcome.Disconnected disconnected) {
            close(disconnected.farewell());
        } else if (outcome instanceof HookOutcome.Refused refused) {
            refusals.accept(refused.error());
        }
    }

    /** Whether the client can be sent this payload. If not, the session has ended. */
    boolean carries(ByteString data) {
        boolean carried = data.isEmpty() || codec().carries(data.toByteArray());
        if (!carried) {
            close(Farewell.INAPPROPRIATE_PROTOCOL);
        }
        return carried;
    }

    void refuse(int commandId, Error error) {
        reply(Reply.newBuilder().setId(commandId).setError(error).build());
    }

    void reply(Reply reply) {
        if (!transport.isReady() && transport.queuedBytes() > EdgeLimits.QUEUE_BYTES_HARD_MAX) {
            close(Farewell.SLOW);
        } else if (reply.hasPush() || reply.hasUnsubscribe()) {
            push(List.of(codec().encode(reply)));
            if (reply.hasUnsubscribe() || reply.getPush().hasUnsubscribe()) {
                // The client would take the old subscription's messages for those of its next one.
                transport.barrier();
            }
        } else if (!ended) {
            // SDKs time out a command whose response waits behind a backlog of messages.
            transport.sendAhead(codec().encode(reply));
        }
    }

    void push(List<byte[]> replies) {
        if (!ended && !replies.isEmpty()) {
            transport.send(replies);
        }
    }

    void refuseConnect(int commandId, Error error) {
        owner.refuseConnect(commandId, error);
    }

    void close(Farewell farewell) {
        owner.close(farewell);
    }

    /** The session has ended: nothing more is sent, and no hook is awaited. */
    void ended() {
        ended = true;
        if (hooks != null) {
            hooks.close();
        }
    }

    /** The client is client-js, which takes fields that the protocol of other SDKs lacks. */
    void useExtensions() {
        extensions = true;
    }

    boolean usesExtensions() {
        return extensions;
    }
}
