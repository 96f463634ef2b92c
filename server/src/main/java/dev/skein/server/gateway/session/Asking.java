package dev.skein.server.gateway.session;

import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.edge.v1.HistoryRequest;
import dev.skein.proto.edge.v1.HistoryResult;
import dev.skein.proto.edge.v1.HookResult;
import dev.skein.proto.edge.v1.Publication;
import dev.skein.proto.edge.v1.PublishRequest;
import dev.skein.proto.edge.v1.RPCRequest;
import dev.skein.proto.edge.v1.RPCResult;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.Caller;
import dev.skein.server.access.ChangeRights;
import dev.skein.server.access.PartialRead;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.gateway.channel.ChannelRules;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.channel.Histories;
import dev.skein.server.gateway.hook.Hook;
import dev.skein.server.gateway.hook.HookOutcome;
import dev.skein.server.gateway.protocol.ApiChanges;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.messaging.publish.EmojiSpelling;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.Errors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A session's commands that others answer: publishes, reads and RPCs. Owned by the session's loop. */
final class Asking {

    private final EdgeParts parts;
    private final Loop loop;
    private final SessionParts session;
    private final Publisher publisher;
    private final ReadHooks readHooks;

    /** By channel, as long as something waits. */
    private final Map<String, PublishLine> lines = new HashMap<>();

    private long publishBytes;
    private int inFlight;

    /** Those of them that read. */
    private int reading;

    /** Markers that wait for the subscribe hook, and publishes that wait for their turn. */
    private int held;

    private boolean closed;

    Asking(EdgeParts parts, Loop loop, SessionParts session) {
        this.parts = parts;
        this.loop = loop;
        this.session = session;
        this.publisher = new Publisher(parts.publishing(), loop);
        this.readHooks = new ReadHooks(parts, session);
    }

    void publish(int commandId, PublishRequest request) {
        if (request.getType() != 0) {
            session.client().refuse(commandId, Refusal.NOT_AVAILABLE.error());
        } else {
            publish(ClientPublish.of(commandId, request));
        }
    }

    void publish(ClientPublish request) {
        int commandId = request.commandId();
        Error denied = request.isChange() ? changeDenial(request) : null;
        if (denied != null) {
            session.client().refuse(commandId, Refusal.of(denied));
        } else if (request.data().isEmpty() && ChangeKinds.hasPayload(request.change())) {
            session.client().refuse(commandId, Refusal.BAD_REQUEST.error("data: empty (expected: a payload)"));
        } else if (begin(commandId, request.data().size())) {
            Hook hook = ChannelRules.isUser(session.credential().caller())
                    ? parts.hooks().ofChannel(Event.PUBLISH, request.channel())
                    : null;
            boolean marker = ChangeKinds.isMarker(request.change());
            if (marker && readHooks.mustAsk(request.channel())) {
                approveMarker(request);
            } else if (hook != null && !marker) {
                moderate(hook, request);
            } else {
                addInTurn(hook == null && held > 0 ? readHooks.of(request.channel()) : hook, request);
            }
        }
    }

    /** No hook sees this publish, but it must not overtake the sequences that wait for one. */
    private void addInTurn(@Nullable Hook hook, ClientPublish request) {
        if (hook == null) {
            lineOf(request).add(request, null);
        } else {
            held++;
            session.client().hooks().inTurn(hook, request.channel(), () -> release(request));
        }
    }

    private void approveMarker(ClientPublish request) {
        if (passesBeforeHook(request)) {
            held++;
            readHooks.ask(
                    request.commandId(),
                    new PartialRead<>(List.of(request.channel())),
                    false,
                    () -> release(request),
                    () -> {
                        held--;
                        end(request.data().size());
                    });
        }
    }

    private void release(ClientPublish request) {
        held--;
        lineOf(request).add(request, null);
    }

    private @Nullable Error changeDenial(ClientPublish request) {
        Caller caller = session.credential().caller();
        if (caller != null) {
            return new ChangeRights(caller).mayChange(request.channel(), request.change());
        }
        if (request.change().getModerator()) {
            return Errors.of(
                    Reason.REASON_PERMISSION_DENIED,
                    Checks.text("change.moderator", true, "false on a node without access control"));
        }
        return session.credential().user().isEmpty() ? ChangeRights.guest() : null;
    }

    /** The hook decides on a channel's publishes in order, so they join the line in order. */
    private void moderate(Hook hook, ClientPublish request) {
        int commandId = request.commandId();
        String channel = request.channel();
        int bytes = request.data().size();
        if (!passesBeforeHook(request)) {
            return;
        }
        MessageBody.Builder body = request.context().toBuilder().setPayload(request.data());
        if (request.isChange()) {
            body.setChange(asStored(channel, request.change()));
        }
        var message = ApiChanges.forHook(channel, body.build()).setEphemeral(request.ephemeral());
        Numbering numbering = request.numbering();
        if (numbering != null) {
            message.setMessageId(numbering.messageId());
        }
        session.client().hooks().publish(hook, session.credential().user(), message, outcome -> {
            if (outcome instanceof HookOutcome.Approved approved) {
                HookResult result = ApiChanges.applicable(approved.result(), request.change());
                ByteString data = result.getData().isEmpty() ? request.data() : result.getData();
                publishBytes += data.size() - bytes;
                lineOf(request).add(request.withData(data), result);
            } else {
                end(bytes);
                session.client().decline(outcome, error -> session.client().refuse(commandId, error));
            }
        });
    }

    /** A hook must judge the spelling that is stored. */
    private Change asStored(String channel, Change change) {
        try {
            return EmojiSpelling.asStored(change, parts.shards().rooms(namespaceOf(channel)));
        } catch (ReplicationException deletedMeanwhile) {
            return change;
        }
    }

    private String namespaceOf(String channel) throws ReplicationException {
        return parts.shards().locate(PrivateChannels.normalize(channel)).name().namespace();
    }

    /** If not, the publish has been refused. */
    private boolean passesBeforeHook(ClientPublish request) {
        dev.skein.proto.edge.v1.Error refusal = refusalBeforeHook(request);
        if (refusal != null) {
            end(request.data().size());
            session.client().refuse(request.commandId(), refusal);
        }
        return refusal == null;
    }

    /** The backend is not asked about what the client may not publish anyway. */
    private dev.skein.proto.edge.v1.@Nullable Error refusalBeforeHook(ClientPublish request) {
        String channel = request.channel();
        dev.skein.proto.edge.v1.Error unruly = rules(channel)
                .publish(session.credential().caller(), follows(channel), request.data(), request.change());
        if (unruly != null) {
            return unruly;
        }
        Caller caller = session.credential().caller();
        Error denied = caller == null ? null : caller.may(ChangeRights.permission(request.change()), channel);
        denied = denied == null ? refusalByNamespace(channel) : denied;
        denied = denied == null && caller != null
                ? caller.mayCallHook(request.data().size())
                : denied;
        if (denied == null) {
            return null;
        }
        parts.publishing().metrics().rejected(denied.getReason());
        return Refusal.of(denied);
    }

    private @Nullable Error refusalByNamespace(String channel) {
        try {
            return parts.publishing()
                    .limits()
                    .flooding(
                            namespaceOf(channel),
                            session.credential().requester().share());
        } catch (ReplicationException unknown) {
            return unknown.error();
        }
    }

    void rpc(int commandId, RPCRequest request) {
        Hook hook = parts.hooks().ofMethod(request.getMethod());
        int bytes = request.getSerializedSize();
        Caller caller = session.credential().caller();
        Error denied = hook == null || caller == null ? null : caller.mayCallHook(bytes);
        if (hook == null) {
            boolean none = parts.hooks().of(Event.RPC) == null;
            session.client().refuse(commandId, (none ? Refusal.NOT_AVAILABLE : Refusal.METHOD_NOT_FOUND).error());
        } else if (denied != null) {
            session.client().refuse(commandId, Refusal.of(denied));
        } else if (begin(commandId, bytes)) {
            session.client()
                    .hooks()
                    .rpc(hook, session.credential().user(), request.getMethod(), request.getData(), outcome -> {
                        end(bytes);
                        called(commandId, outcome);
                    });
        }
    }

    private void called(int commandId, HookOutcome outcome) {
        if (!(outcome instanceof HookOutcome.Approved approved)) {
            session.client().decline(outcome, error -> session.client().refuse(commandId, error));
        } else if (session.client().carries(approved.data())) {
            session.client()
                    .reply(Reply.newBuilder()
                            .setId(commandId)
                            .setRpc(RPCResult.newBuilder().setData(approved.data()))
                            .build());
        }
    }

    /** Sequences keep numbered messages in order, so each has a line of its own and waits for no other. */
    private PublishLine lineOf(ClientPublish request) {
        return request.numbering() == null
                ? lines.computeIfAbsent(request.channel(), this::line)
                : line(request.channel());
    }

    private PublishLine line(String channel) {
        return new PublishLine(parts, session, publisher, channel, this::published);
    }

    private void published(ClientPublish request, Reply reply) {
        end(request.data().size());
        session.client().reply(reply);
        lines.computeIfPresent(request.channel(), (channel, line) -> line.isIdle() ? null : line);
    }

    void history(int commandId, HistoryRequest request) {
        read(
                commandId,
                request.getChannel(),
                () -> new Histories(parts, session.credential().requester()).read(request),
                page -> replyWith(commandId, page));
    }

    /** Reads a page, if the client may. */
    void read(
            int commandId,
            String channel,
            Supplier<CompletableFuture<Histories.Answer>> read,
            Consumer<Histories.Answer.Page> reply) {
        readAll(commandId, new PartialRead<>(List.of(channel)), true, read, answer -> {
            if (answer instanceof Histories.Answer.Refused refused) {
                session.client().refuse(commandId, refused.error());
            } else if (answer instanceof Histories.Answer.Page page) {
                reply.accept(page);
            }
        });
    }

    /** Runs a read of those channels whose history the client may read, if there are any. Unread counts are no content. */
    <T> void readAll(
            int commandId,
            PartialRead<dev.skein.proto.edge.v1.Error> channels,
            boolean content,
            Supplier<CompletableFuture<T>> read,
            Consumer<T> reply) {
        Caller caller = session.credential().caller();
        channels.check(channel -> rules(channel).refusal(caller, Permission.PERMISSION_HISTORY, follows(channel)));
        dev.skein.proto.edge.v1.Error unruly = channels.failure();
        Error denied = unruly != null || caller == null ? null : caller.mayRead(channels.remaining());
        if (unruly != null) {
            session.client().refuse(commandId, unruly);
        } else if (denied != null) {
            session.client().refuse(commandId, Refusal.of(denied));
        } else if (reading >= EdgeLimits.READS_IN_FLIGHT_MAX) {
            tooMany(commandId, "unanswered reads", reading, EdgeLimits.READS_IN_FLIGHT_MAX);
        } else if (begin(commandId)) {
            reading++;
            readHooks.ask(
                    commandId, channels, content, () -> readInTurn(commandId, read, reply), () -> wasRead(() -> {}));
        }
    }

    private <T> void readInTurn(int commandId, Supplier<CompletableFuture<T>> read, Consumer<T> reply) {
        new UserReads(parts, loop, session.credential(), () -> closed)
                .run(
                        read,
                        (result, failure) -> wasRead(
                                failure == null
                                        ? () -> reply.accept(result)
                                        : () -> session.client()
                                                .refuse(commandId, Refusal.of(PeerErrors.ofRead(failure)))));
    }

    private void wasRead(Runnable respond) {
        inFlight--;
        reading--;
        if (!closed) {
            respond.run();
        }
    }

    private void replyWith(int commandId, Histories.Answer.Page page) {
        session.client()
                .reply(Reply.newBuilder()
                        .setId(commandId)
                        .setHistory(HistoryResult.newBuilder()
                                .addAllPublications(carried(page))
                                .setEpoch(Publications.epoch(page.extent().epoch()))
                                .setOffset(page.extent().lastSerial()))
                        .build());
    }

    private List<Publication> carried(Histories.Answer.Page page) {
        return page.publications().stream()
                .map(publication ->
                        Publications.forSdk(publication, session.client().codec()))
                .toList();
    }

    private ChannelRules rules(String channel) {
        return ChannelRules.of(parts.shards(), channel);
    }

    private BooleanSupplier follows(String channel) {
        return () -> session.client().subscriptions().follows(channel);
    }

    /** For a command with a payload; balanced by {@link #end}. */
    private boolean begin(int commandId, int bytes) {
        if (inFlight > 0 && publishBytes + bytes > EdgeLimits.WAITING_BYTES_MAX) {
            String text = Checks.text(
                    "bytes of unanswered publishes", publishBytes + bytes, "at most " + EdgeLimits.WAITING_BYTES_MAX);
            session.client().refuse(commandId, Refusal.TOO_MANY_REQUESTS.error(text));
            return false;
        }
        boolean begun = begin(commandId);
        publishBytes += begun ? bytes : 0;
        return begun;
    }

    private void end(int bytes) {
        inFlight--;
        publishBytes -= bytes;
    }

    private boolean begin(int commandId) {
        if (inFlight >= EdgeLimits.COMMANDS_IN_FLIGHT_MAX) {
            tooMany(commandId, "unanswered commands", inFlight, EdgeLimits.COMMANDS_IN_FLIGHT_MAX);
            return false;
        }
        inFlight++;
        return true;
    }

    private void tooMany(int commandId, String what, int present, int most) {
        session.client()
                .refuse(commandId, Refusal.TOO_MANY_REQUESTS.error(Checks.text(what, present + 1, "at most " + most)));
    }

    /** Whether everything is answered. */
    boolean isIdle() {
        return inFlight == 0;
    }

    /** Of the payloads of unanswered commands. */
    long heldBytes() {
        return publishBytes;
    }

    /** Whether only reads are unanswered. */
    boolean writesNothing() {
        return inFlight == reading;
    }

    /** Forgets everything unanswered. */
    void close() {
        closed = true;
        lines.values().forEach(PublishLine::close);
        lines.clear();
        publisher.close();
    }
}
