package dev.skein.server.admin.users;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.EraseResponse;
import dev.skein.proto.admin.v1.EraseUserRequest;
import dev.skein.proto.admin.v1.EraseUserResponse;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.node.v1.DisconnectOrder;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.node.v1.SteerSessionsRequest;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.EraseOnNodeRequest;
import dev.skein.proto.replication.v1.UserErasureCursor;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.NamespaceLifecycle;
import dev.skein.replication.control.RevocationRules;
import dev.skein.server.access.Caller;
import dev.skein.server.audit.Audit;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.peer.Blocking;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.Reply;
import dev.skein.wire.Authors;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One step of erasing a user. The first revokes their tokens and ends their sessions. The next ones search each shard
 * and delete what they find. The last ones wait until the nodes have erased each namespace. Used once, on
 * a virtual thread.
 */
public final class UserErasure {
    private static final List<String> NEVER_REACHED = List.of(
            "backups that were made before now",
            "copies that subscribers, webhooks and consumer groups have received",
            "dead letters from before feature level 8 whose originals retention had already removed",
            "messages that name no author: from services, deletion notices, and some gRPC publishes before level 8",
            "the user's name in the text and the mentions of other users' messages",
            "edits that the user made as a moderator, until their messages are deleted",
            "namespaces deleted in the last 10 minutes, which nodes erase by themselves",
            "descriptions of rooms from before feature level 9 whose changes had left the history",
            "channel names, message ids, and hashes of the name and of reactions",
            "the name in the audit log, the list of revoked tokens and the nodes' own log output",
            "the disks of removed nodes, and blocks that the file system or the device has freed");

    /** Lets the revocation reach all nodes, and publishes in flight commit, before the search begins. */
    private static final int SETTLE_MILLIS = 2_000;

    private static final int POLL_MILLIS = 200;
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration DISCONNECT_TIMEOUT = Duration.ofSeconds(1);

    /** In the gateway's protocol: force disconnect, and do not reconnect. */
    private static final int DISCONNECT_CODE = 3503;

    /**
     * What every erasure of a node shares.
     *
     * @param revoke stores a revocation; the last steps wait for the nodes
     * @param erase polls the physical erasure of a namespace on all nodes
     */
    public record Parts(
            MessagingServices messaging,
            ControlPlane control,
            Function<TokenRevocation, CompletableFuture<Void>> revoke,
            Audit audit,
            Function<EraseOnNodeRequest, CompletableFuture<EraseResponse>> erase) {

        /** Runs a step. The caller is null where access is not controlled. Fails with {@link ReplicationException}. */
        public CompletableFuture<EraseUserResponse> step(EraseUserRequest request, @Nullable Caller caller) {
            return Blocking.supply(
                            () -> new UserErasure(this, request, caller).run().build())
                    .exceptionally(failure -> {
                        throw Reply.asRefusal(failure);
                    });
        }
    }

    private final Parts parts;
    private final String user;

    /** Empty for the whole cluster. */
    private final String scope;

    private final @Nullable Caller caller;
    private final boolean begins;
    private final UserErasureCursor.Builder cursor;
    private final UserMessages messages;
    private final List<Namespace> namespaces;
    private final long startNanos;

    private UserErasure(Parts parts, EraseUserRequest request, @Nullable Caller caller) {
        this.scope = caller == null ? request.getNamespace() : caller.scope(request.getNamespace());
        if (!scope.isEmpty()) {
            ChannelName.checkNamespace(scope);
        }
        Error denied = caller == null ? null : caller.mayEraseUsers(scope);
        if (denied != null) {
            throw new ReplicationException(denied);
        }
        ControlState state = parts.messaging.parts().replication().control();
        FeatureGate.requireServing(state);
        if (!scope.isEmpty()) {
            FeatureGate.require(state, FeatureLevel.SAFE_DEFAULTS, "an erasure in one namespace");
            NamespaceLifecycle.require(state, scope);
        }
        int bytes = request.getUserBytes().size();
        Checks.check(
                bytes >= 1 && bytes <= Limits.AUTHOR_BYTES_MAX,
                "user",
                bytes + " bytes",
                "1 to " + Limits.AUTHOR_BYTES_MAX);
        this.parts = parts;
        this.user = request.getUser();
        this.caller = caller;
        this.begins = request.getCursor().isEmpty();
        this.cursor = parse(request, scope);
        this.messages = new UserMessages(parts.messaging, user);
        this.namespaces = state.getNamespacesList().stream()
                .filter(namespace -> scope.isEmpty() || name(namespace).equals(scope))
                .sorted(Comparator.comparing(UserErasure::name))
                .toList();
        this.startNanos = parts.messaging.parts().time().nanoTime();
    }

    private static UserErasureCursor.Builder parse(EraseUserRequest request, String scope) {
        int checksum =
                Hashing.crc32c().hashString(scope + request.getUser(), UTF_8).asInt();
        try {
            UserErasureCursor cursor =
                    UserErasureCursor.parseFrom(Base64.getUrlDecoder().decode(request.getCursor()));
            if (request.getCursor().isEmpty() || (cursor.getUserChecksum() == checksum && cursor.getShard() >= 0)) {
                return cursor.toBuilder().setUserChecksum(checksum);
            }
        } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
            // Refused below.
        }
        throw new IllegalArgumentException(Checks.text(
                "cursor", Printable.excerpt(request.getCursor()), "one that the erasure of this user has returned"));
    }

    private EraseUserResponse.Builder run() {
        if (begins) {
            if (caller != null) {
                caller.takeLastingRecords(0);
            }
            audited("revoke tokens, end sessions", () -> Blocking.run(this::lockOut));
            return progress(SETTLE_MILLIS);
        }
        return cursor.getTicket() == 0 ? search() : erase();
    }

    private void lockOut() {
        TokenRevocation all = TokenRevocation.newBuilder()
                .setSubject(user)
                .setNamespace(scope)
                .build();
        String problem = RevocationRules.problem(all);
        if (problem == null) {
            parts.revoke.apply(all).join();
        } else {
            cursor.addNotReached("tokens, which cannot be revoked for this name: " + problem);
        }
        var disconnect = SteerSessionsRequest.newBuilder()
                .setUser(user)
                .setNamespace(scope)
                .setDisconnect(
                        DisconnectOrder.newBuilder().setCode(DISCONNECT_CODE).setReason("force disconnect"))
                .build();
        Set<NodeId> nodes = new TreeSet<>(parts.messaging.shards().members());
        nodes.addAll(parts.messaging.parts().neighbours().gateways().keySet());
        var call = PeerCall.write(
                DISCONNECT_TIMEOUT, node -> node.call(NodeServiceGrpc.getSteerSessionsMethod(), disconnect));
        var told = parts.messaging.calls().atEach(nodes, call).join();
        for (NodeId node : nodes) {
            if (!told.byNode().containsKey(node.value())) {
                cursor.addNotReached("sessions without a token at node " + node + ", which was unreachable");
            }
        }
    }

    private EraseUserResponse.Builder search() {
        do {
            Namespace namespace = enterNamespace();
            if (namespace == null) {
                cursor.clearNamespace().setTicket(ThreadLocalRandom.current().nextLong() | 1);
                recordErasure();
                break;
            }
            advance(namespace);
        } while (parts.messaging.parts().time().nanoTime() - startNanos < STEP_NANOS);
        return progress(0);
    }

    /** Backups copy the record, so that restoring an earlier state does not bring the user back. */
    private void recordErasure() {
        if (caller != null) {
            caller.takeLastingRecords(1);
        }
        ControlCommand.Builder command = ControlCommand.newBuilder();
        command.getImportRevocationsBuilder().addRevocationsBuilder().setErasedUser(Authors.hash(scope, user));
        parts.control.propose(command).join();
    }

    private void advance(Namespace namespace) {
        if (namespace.getRestoring()) {
            cursor.addNotReached(
                    "namespace " + name(namespace) + ", which is being restored; erase the user again afterwards");
        }
        if (namespace.getRestoring() || cursor.getShard() >= namespace.getSpec().getShards()) {
            leaveNamespace();
            return;
        }
        ShardId shard = new ShardId(name(namespace), cursor.getShard());
        if (!cursor.hasAfter()) {
            // The changes that take the user out of rooms name them, so the search must include those.
            if (!namespace.getSpec().getRooms().getParticipants() || !messages.leaveSomeRooms(shard)) {
                var extent = messages.extent(shard);
                cursor.setAfter(extent.getThrough()).setThrough(extent.getLastShardSerial());
            }
        } else if (cursor.getAfter().getShardSerial() >= cursor.getThrough()) {
            cursor.setShard(shard.number() + 1).clearAfter();
        } else {
            deleteNext(shard, namespace.getSpec().getChanges());
        }
    }

    private void deleteNext(ShardId shard, boolean changes) {
        UserMessages.Found found = messages.find(shard, cursor.getAfter());
        if (!found.messages().isEmpty()) {
            String details = "shard=" + shard + " messages=" + found.messages().size();
            cursor.setDeleted(cursor.getDeleted() + audited(details, () -> messages.delete(shard, found, changes)));
        }
        cursor.setScanned(cursor.getScanned() + found.scanned());
        if (found.through().getEpoch() == cursor.getAfter().getEpoch()) {
            cursor.setAfter(found.through());
        } else {
            // A forced recovery may have moved the shard's end.
            cursor.clearAfter();
        }
    }

    /** After the last namespace, each node compacts its store, which holds the rows of former members. */
    private EraseUserResponse.Builder erase() {
        Namespace namespace = enterNamespace();
        var request = EraseOnNodeRequest.newBuilder()
                .setTicket(cursor.getTicket())
                .setNamespace(namespace == null ? "" : name(namespace))
                .setUser(user);
        EraseResponse nodes = parts.erase.apply(request.build()).join();
        if (nodes.getPendingCount() > 0) {
            return progress(POLL_MILLIS).addAllPending(nodes.getPendingList());
        }
        if (namespace != null) {
            leaveNamespace();
            return progress(0);
        }
        return progress(0)
                .clearCursor()
                .addAllNotReached(cursor.getNotReachedList())
                .addAllNotReached(NEVER_REACHED);
    }

    /** The cursor's namespace, or else the next one, to which the cursor then moves. Null after the last. */
    private @Nullable Namespace enterNamespace() {
        Namespace next = namespaces.stream()
                .filter(namespace -> !isPassed(namespace))
                .findFirst()
                .orElse(null);
        if (next != null
                && !(name(next).equals(cursor.getNamespace()) && next.getEpoch() == cursor.getNamespaceEpoch())) {
            cursor.setNamespace(name(next))
                    .setNamespaceEpoch(next.getEpoch())
                    .clearShard()
                    .clearAfter();
        }
        return next;
    }

    /** A space sorts before every character of a name. */
    private void leaveNamespace() {
        cursor.setNamespace(cursor.getNamespace() + " ").clearShard().clearAfter();
    }

    private boolean isPassed(Namespace namespace) {
        return name(namespace).compareTo(cursor.getNamespace()) < 0;
    }

    private EraseUserResponse.Builder progress(int waitMillis) {
        int all = shards(namespaces.stream());
        return EraseUserResponse.newBuilder()
                .setCursor(Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(cursor.build().toByteArray()))
                .setWaitMs(waitMillis)
                .setDeleted(cursor.getDeleted())
                .setScanned(cursor.getScanned())
                .setShards(all)
                .setShardsDone(
                        cursor.getTicket() != 0
                                ? all
                                : shards(namespaces.stream().filter(this::isPassed)) + cursor.getShard());
    }

    private <T> T audited(String details, Supplier<CompletableFuture<T>> work) {
        String address = caller == null ? "" : caller.address();
        String where = scope.isEmpty() ? "" : " namespace=" + scope;
        return parts.audit
                .record(Audit.Action.of(caller, address, "user.erase", user, details + where), work)
                .join();
    }

    private static int shards(Stream<Namespace> namespaces) {
        return namespaces.mapToInt(namespace -> namespace.getSpec().getShards()).sum();
    }

    private static String name(Namespace namespace) {
        return namespace.getSpec().getName();
    }
}
