package dev.skein.replication.jraft.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.ThreadId;
import com.google.protobuf.Message;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.jraft.RaftPeers;
import dev.skein.replication.jraft.patch.AnswerFilter;
import dev.skein.replication.jraft.patch.GroupNode;
import dev.skein.replication.jraft.patch.ReadRefusals;
import dev.skein.replication.jraft.patch.SnapshotOffers;
import dev.skein.replication.jraft.patch.TermGuard;
import dev.skein.replication.jraft.patch.VotersLogs;
import dev.skein.replication.jraft.sleep.LeaderSleep;
import dev.skein.replication.jraft.stream.OutgoingStream;
import dev.skein.replication.jraft.stream.PeerLink;
import dev.skein.replication.jraft.stream.RaftMessage;
import dev.skein.replication.jraft.stream.Sleep;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One Raft group's view of the node's links. JRaft calls it while it holds the group's lock, so nothing here waits: a link that
 * is down fails the invocation at once and starts to connect in the background.
 */
final class LinkRpcClient implements RpcClient {

    /** The links' tick has the same period, so these beats wake no thread of their own. */
    private static final int AWAKE_BEAT_MILLIS = 100;

    private final VotersLogs votersLogs = new VotersLogs();
    private final SnapshotOffers offers = new SnapshotOffers();
    private @Nullable LinkedNodeOptions options;
    private volatile @Nullable ReplicatorGroup replicators;

    void bind(LinkedNodeOptions node) {
        this.options = node;
    }

    @Override
    public boolean init(RpcOptions rpcOptions) {
        return options != null;
    }

    @Override
    public void shutdown() {
        ReplicatorGroup group = replicators;
        if (group != null) {
            links().forget(group);
        }
    }

    /** Always true: "not connected" would make JRaft connect by a blocking call under the group's lock. */
    @Override
    public boolean checkConnection(Endpoint endpoint) {
        return checkConnection(endpoint, true);
    }

    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        if (createIfAbsent) {
            links().link(RaftPeers.node(endpoint)).want();
        }
        return true;
    }

    /** Does nothing: the link belongs to all groups. */
    @Override
    public void closeConnection(Endpoint endpoint) {}

    @Override
    public void registerConnectEventListener(ReplicatorGroup group) {
        replicators = group;
        bound().replicators(group);
        links().remember(group);
    }

    /** Answers a ping from what is known about the link; JRaft sends nothing else this way. */
    @Override
    public Object invokeSync(Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMs)
            throws RemotingException {
        if (!(request instanceof PingRequest)) {
            throw new RemotingException("unexpected blocking request " + request.getClass());
        }
        if (!links().link(RaftPeers.node(endpoint)).isUp()) {
            throw new RemotingException("no link to " + endpoint.getIp());
        }
        return ErrorResponse.newBuilder().setErrorCode(0).build();
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint, Object request, @Nullable InvokeContext context, InvokeCallback callback, long timeoutMs)
            throws RemotingException {
        if (request instanceof AppendEntriesRequest append) {
            bound().leaderSleep().sends(append);
        }
        DiskFitness disk = links().disk();
        if (isSilenced(request, disk)) {
            throw new RemotingException("the disk of this node is stalled", null, false, false);
        }
        if (request instanceof AppendEntriesRequest append) {
            bound().sends(append.getTerm());
            Optional<AppendEntriesResponse> known = known(append);
            if (known.isPresent()) {
                callback.executor().execute(() -> callback.complete(known.get(), null));
                return;
            }
        }
        if (request instanceof InstallSnapshotRequest install) {
            votersLogs.forget(install.getPeerId());
            offers.offered(install);
        }
        Optional<RaftMessage> message = RaftMessage.of((Message) request);
        if (message.isEmpty()) {
            throw new RemotingException("unexpected request " + request.getClass());
        }
        PeerLink link = links().link(RaftPeers.node(endpoint));
        bound().loopSteps()
                .sends(request, link.stream().map(OutgoingStream::eventLoop).orElse(null));
        InvokeCallback filtered = filter(request).before(callback);
        if (request instanceof AppendEntriesRequest append
                && RaftMessage.isHeartbeat(append)
                && !GroupNode.isConfirmingRead()) {
            if (sendAsSleep(link, append, message.get(), filtered)) {
                return;
            }
            filtered = bound().leaderSleep().filter(append).before(filtered);
            beatWhileAwake(link);
        }
        link.invoke(
                message.get(), bound().loopSteps().onLoop(message.get(), filtered), patience(message.get(), timeoutMs));
    }

    /** Within a region, the election timeout is already as short as a leader's pauses allow. */
    private void beatWhileAwake(PeerLink link) {
        if (bound().isDistant()) {
            int intervalMillis = Math.min(bound().heartbeatMillis(), AWAKE_BEAT_MILLIS);
            link.stream().ifPresent(stream -> stream.beatEvery(intervalMillis, bound().timeoutMillis()));
        }
    }

    /** Returns false if the periodic heartbeat must be sent as an ordinary one. */
    private boolean sendAsSleep(
            PeerLink link, AppendEntriesRequest heartbeat, RaftMessage message, InvokeCallback callback)
            throws RemotingException {
        LeaderSleep sleeps = bound().leaderSleep();
        ReplicatorGroup group = replicators;
        if (group == null || !sleeps.isDue(heartbeat)) {
            return false;
        }
        Optional<OutgoingStream> stream = link.stream().filter(OutgoingStream::allowsSleep);
        ThreadId replicator = group.getReplicator(RaftPeers.parse(heartbeat.getPeerId()));
        if (stream.isEmpty() || replicator == null) {
            return false;
        }
        Sleep sleep = stream.get().sleep(message, callback, bound().heartbeatMillis());
        sleeps.began(heartbeat.getPeerId(), replicator, sleep, bound().timeoutMillis());
        return true;
    }

    private AnswerFilter filter(Object request) {
        if (request instanceof RequestVoteRequest vote) {
            return vote.getPreVote() ? bound().preVotes().sent(vote) : votersLogs.filter(vote);
        }
        if (request instanceof AppendEntriesRequest append
                && RaftMessage.isHeartbeat(append)
                && GroupNode.isConfirmingRead()) {
            return new ReadRefusals();
        }
        TermGuard guard = new TermGuard(request, links().disk());
        return request instanceof AppendEntriesRequest append && !RaftMessage.isHeartbeat(append)
                ? offers.filter(append).then(guard).then(bound().commitNotices().filter(append))
                : guard;
    }

    /** The answer to a question whether the logs agree, if it is known. */
    private Optional<AppendEntriesResponse> known(AppendEntriesRequest append) {
        if (append.getEntriesCount() > 0) {
            votersLogs.forget(append.getPeerId());
            return Optional.empty();
        }
        return RaftMessage.isHeartbeat(append) ? Optional.empty() : votersLogs.answer(append);
    }

    /** JRaft's for a heartbeat is half of an election timeout, whatever that is now; only an answer in time keeps a leader leading. */
    private long patience(RaftMessage message, long timeoutMs) {
        return message.kind() == LinkFrame.Kind.HEARTBEAT
                ? links().leaseMillis(bound().timeoutMillis() / 2)
                : timeoutMs;
    }

    private static boolean isSilenced(Object request, DiskFitness disk) {
        return request instanceof AppendEntriesRequest && !disk.mayLead()
                || request instanceof RequestVoteRequest && !disk.mayStand();
    }

    private RaftLinks links() {
        return bound().links();
    }

    private LinkedNodeOptions bound() {
        return Objects.requireNonNull(options, "bound by the factory");
    }
}
