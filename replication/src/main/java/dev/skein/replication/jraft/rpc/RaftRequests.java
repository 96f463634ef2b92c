package dev.skein.replication.jraft.rpc;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.FileService;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import dev.skein.proto.replication.v1.HandOver;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.Suspicion;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.RaftPeers;
import dev.skein.replication.jraft.patch.JRaftFields;
import dev.skein.replication.jraft.patch.PushedCommit;
import dev.skein.replication.jraft.patch.SenderGate;
import dev.skein.replication.jraft.sleep.FollowerSleep;
import dev.skein.replication.jraft.sleep.LeaderSleep;
import dev.skein.replication.jraft.stream.CommitPush;
import dev.skein.replication.jraft.stream.InboundLink;
import dev.skein.replication.jraft.stream.LinkSetup;
import dev.skein.replication.jraft.stream.LinkThreads;
import dev.skein.replication.jraft.stream.RaftResponses;
import dev.skein.replication.jraft.stream.SerialLanes;
import dev.skein.replication.jraft.stream.Sleep;
import dev.skein.replication.jraft.timer.ElectionTimer;
import dev.skein.wire.Restrictions;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands the requests of other nodes to this node's Raft groups and their responses back. */
final class RaftRequests {

    private static final Logger log = LoggerFactory.getLogger(RaftRequests.class);

    private final PeerId self;
    private final LinkThreads threads;
    private final SenderGate gate;
    private final DiskFitness disk;
    private final EarlyPreVotes earlyPreVotes;

    /** A request that this node refuses; the text goes to the sender. */
    private static final class Refused extends Exception {
        private final RaftError error;

        Refused(RaftError error, String text) {
            super(text, null, false, false);
            this.error = error;
        }
    }

    /** Handles one request; returns the response unless it is or will be sent through the closure. */
    private interface Handler {
        @Nullable
        Message handle(RpcRequestClosure done) throws Refused, IOException;
    }

    RaftRequests(LinkSetup setup, SenderGate gate) {
        this.self = RaftPeers.peer(setup.config().self(), setup.config().storageIncarnation());
        this.threads = setup.threads();
        this.disk = setup.disk();
        this.gate = gate;
        this.earlyPreVotes = new EarlyPreVotes(threads);
    }

    /** Handles a request, or queues it for a thread that may wait. Never waits. */
    void dispatch(InboundLink link, LinkFrame frame) {
        if (frame.getKind() != LinkFrame.Kind.GET_FILE && !disk.takesRequests()) {
            // Its handler could wait for the disk, and others for its lock: a leader here must still be able to step
            // down.
            link.release(frame);
            link.refused();
            link.reply(frame, RaftResponses.error(RaftError.EBUSY, "the disk of this node is stalled"));
            return;
        }
        int group = frame.getGroup().hashCode();
        switch (frame.getKind()) {
            case APPEND_ENTRIES ->
                step(
                        frame,
                        threads.appendLanes,
                        appendLane(frame, link),
                        () -> run(link, frame, d -> append(link, frame, d)));
            case COMMIT_PUSH ->
                step(
                        frame,
                        threads.appendLanes,
                        appendLane(frame, link),
                        () -> run(link, frame, d -> push(link, frame)));
            case HAND_OVER ->
                threads.appendLanes.execute(
                        appendLane(frame, link), () -> run(link, frame, d -> handOver(link, frame)));
            case HEARTBEAT, SLEEP ->
                step(frame, threads.controlLanes, group, () -> run(link, frame, d -> heartbeat(link, frame, d)));
            case PRE_VOTE_OR_VOTE ->
                threads.controlLanes.execute(group, () -> run(link, frame, d -> vote(link, frame, d)));
            case TIMEOUT_NOW ->
                threads.controlLanes.execute(group, () -> run(link, frame, d -> timeoutNow(link, frame, d)));
            case SUSPICION -> threads.timer.execute(() -> run(link, frame, d -> suspicion(link, frame)));
            case READ_INDEX ->
                step(frame, threads.controlLanes, group, () -> run(link, frame, d -> readIndex(link, frame, d)));
            case INSTALL_SNAPSHOT -> threads.install.execute(() -> run(link, frame, d -> install(link, frame, d)));
            case GET_FILE -> threads.disk.execute(() -> run(link, frame, d -> getFile(frame, d)));
            default -> {
                link.release(frame);
                link.reply(frame, RaftResponses.error(RaftError.EINVAL, "unknown kind of request"));
            }
        }
    }

    private void step(LinkFrame frame, SerialLanes lanes, int lane, Runnable step) {
        if (NodeManager.getInstance().get(frame.getGroup(), self) instanceof NodeImpl node
                && options(node).loopSteps().takes(frame)) {
            lanes.executeHere(lane, step);
        } else {
            lanes.execute(lane, step);
        }
    }

    private static int appendLane(LinkFrame frame, InboundLink link) {
        return frame.getGroup().hashCode() * 31 + link.peer().hashCode();
    }

    private void run(InboundLink link, LinkFrame frame, Handler handler) {
        try {
            RpcRequestClosure done =
                    new RpcRequestClosure(new FrameReply(link.peer().toString(), m -> link.reply(frame, m)));
            Message response = handler.handle(done);
            if (response != null) {
                done.sendResponse(response);
            }
        } catch (Refused e) {
            link.refused();
            link.reply(frame, RaftResponses.error(e.error, e.getMessage()));
        } catch (IOException | RuntimeException e) {
            if (isServing(frame.getGroup())) {
                log.error("cannot handle {} of group {} from {}", frame.getKind(), frame.getGroup(), link.peer(), e);
            }
            link.reply(frame, RaftResponses.error(RaftError.EINTERNAL, "cannot handle the request"));
        } finally {
            link.release(frame);
        }
    }

    /** JRaft throws this and that in a replica that is being shut down, which is nobody's concern. */
    private boolean isServing(String group) {
        Node node = NodeManager.getInstance().get(group, self);
        return group.isEmpty() || (node != null && node.getNodeState().isActive());
    }

    private @Nullable Message append(InboundLink link, LinkFrame frame, RpcRequestClosure done)
            throws Refused, IOException {
        AppendEntriesRequest request = AppendEntriesRequest.parseFrom(aliased(frame.getBody()));
        NodeImpl node = node(frame, request.getPeerId());
        PeerId leader = leader(link, frame, node, request.getServerId());
        if (!disk.takesEntries() && holdsData(request) && !mayFreeSpace(frame, request)) {
            throw noRoom();
        }
        FrameReply reply = new FrameReply(leader.toString(), response -> {
            done.sendResponse(options(node).commitNotices().mark(response));
            appended(node, leader, request, response);
        });
        RpcRequestClosure closure = new RpcRequestClosure(reply);
        Message response = node.handleAppendEntriesRequest(request, closure);
        ElectionTimer.heard(node, leader);
        options(node).followerSleep().wake();
        if (response != null) {
            closure.sendResponse(response);
        }
        return null;
    }

    /** Entries are on disk, or were refused. Runs on whatever thread answers, so it only queues. */
    private void appended(NodeImpl node, PeerId leader, AppendEntriesRequest request, Message response) {
        if (!(response instanceof AppendEntriesResponse append) || !append.getSuccess()) {
            return;
        }
        gate.accepted(node, leader);
        int count = request.getEntriesCount();
        if (count > 0) {
            PushedCommit.LogPoint point = new PushedCommit.LogPoint(
                    request.getPrevLogIndex() + count,
                    request.getEntries(count - 1).getTerm());
            PushedCommit known = options(node).pushedCommit();
            known.stable(request.getTerm(), point)
                    .ifPresent(commit -> threads.appendLanes.execute(
                            node.getNodeId().hashCode(), () -> tellOf(node, leader, request.getTerm(), commit)));
            if (known.isHeir()) {
                stand(node, leader, request.getTerm());
            }
        }
    }

    private @Nullable Message handOver(InboundLink link, LinkFrame frame) throws Refused, IOException {
        HandOver wish = HandOver.parseFrom(frame.getBody());
        NodeImpl node = node(frame, wish.getHeir());
        PeerId leader = leader(link, frame, node, wish.getLeader());
        PushedCommit known = options(node).pushedCommit();
        known.heirAt(wish.getTerm(), wish.getIndex());
        if (known.isHeir()) {
            stand(node, leader, wish.getTerm());
        }
        return null;
    }

    private @Nullable Message suspicion(InboundLink link, LinkFrame frame) throws Refused, IOException {
        Suspicion report = Suspicion.parseFrom(frame.getBody());
        options(node(frame, report.getVoter()))
                .links()
                .earlyElections()
                .reported(frame.getGroup(), link.peer(), report);
        return null;
    }

    /** As if the leader had said so now. Waits for the disk, so it runs where votes do. */
    void stand(NodeImpl node, PeerId leader, long term) {
        TimeoutNowRequest request = TimeoutNowRequest.newBuilder()
                .setGroupId(node.getGroupId())
                .setServerId(leader.toString())
                .setPeerId(node.getNodeId().getPeerId().toString())
                .setTerm(term)
                .build();
        threads.controlLanes.execute(node.getGroupId().hashCode(), () -> {
            try {
                node.handleTimeoutNowRequest(request, new RpcRequestClosure(new FrameReply("", m -> {})));
                options(node).followerSleep().wake();
            } catch (RuntimeException e) {
                log.error("group {} can't take over from {}", node.getGroupId(), leader, e);
            }
        });
    }

    private @Nullable Message push(InboundLink link, LinkFrame frame) throws Refused, IOException {
        AppendEntriesRequest request = AppendEntriesRequest.parseFrom(frame.getBody());
        NodeImpl node = node(frame, request.getPeerId());
        PeerId leader = sender(link, request.getServerId());
        if (gate.admitsLeader(node, leader)) {
            options(node)
                    .pushedCommit()
                    .pushed(
                            request.getTerm(),
                            new PushedCommit.LogPoint(request.getPrevLogIndex(), request.getPrevLogTerm()))
                    .ifPresent(commit -> tellOf(node, leader, request.getTerm(), commit));
        }
        return null;
    }

    private void tellOf(NodeImpl node, PeerId leader, long term, PushedCommit.LogPoint commit) {
        try {
            CommitPush push = new CommitPush(
                    node.getGroupId(), leader, node.getNodeId().getPeerId(), term, commit.index(), commit.term());
            node.handleAppendEntriesRequest(push.request(), new RpcRequestClosure(new FrameReply("", m -> {})));
            // JRaft counts it as a word of the leader. A timer that didn't would fire while the leader still counts as
            // alive, for
            // nothing, and the next time is a whole timeout later.
            ElectionTimer.heard(node, leader);
        } catch (RuntimeException e) {
            log.error("cannot notify group {} of a commit", node.getGroupId(), e);
        }
    }

    private static LinkedNodeOptions options(NodeImpl node) {
        return (LinkedNodeOptions) node.getOptions();
    }

    private @Nullable Message heartbeat(InboundLink link, LinkFrame frame, RpcRequestClosure done)
            throws Refused, IOException {
        AppendEntriesRequest request = AppendEntriesRequest.parseFrom(frame.getBody());
        NodeImpl node = node(frame, request.getPeerId());
        PeerId leader = leader(link, frame, node, request.getServerId());
        FollowerSleep follower = options(node).followerSleep();
        long wakeUps = follower.wakeUps();
        Message response = node.handleAppendEntriesRequest(request, done);
        if (response instanceof AppendEntriesResponse append && append.getSuccess()) {
            gate.accepted(node, leader);
        }
        ElectionTimer.heard(node, leader);
        Sleep sleep = link.sleepOf(frame);
        if (sleep == null || !LeaderSleep.isIdle(request, response)) {
            return response;
        }
        follower.begin(
                sleep,
                wakeUps,
                options(node).timeoutMillis(),
                nanos -> creditBeat(node, nanos),
                () -> done.sendResponse(response));
        return null;
    }

    private void creditBeat(NodeImpl node, long nanos) {
        JRaftFields.leaderSeen(node, nanos);
        ElectionTimer.beat(node, nanos);
        gate.beat(node, System.nanoTime() - nanos);
    }

    /** After a request that may have changed the replica's term or role. */
    private static @Nullable Message woken(NodeImpl node, @Nullable Message response) {
        options(node).followerSleep().wake();
        return response;
    }

    private @Nullable Message vote(InboundLink link, LinkFrame frame, RpcRequestClosure done)
            throws Refused, IOException {
        RequestVoteRequest request = RequestVoteRequest.parseFrom(frame.getBody());
        NodeImpl node = node(frame, request.getPeerId());
        PeerId candidate = sender(link, request.getServerId());
        if (request.getPreVote()) {
            if (node.getOptions() instanceof LinkedNodeOptions options) {
                options.preVotes().received(request);
            }
            return earlyPreVotes.handle(node, gate.asMember(node, candidate, request), done);
        }
        if (!gate.admitsCandidate(node, candidate)) {
            throw stranger(candidate, frame);
        }
        return woken(node, node.handleRequestVoteRequest(request));
    }

    private @Nullable Message timeoutNow(InboundLink link, LinkFrame frame, RpcRequestClosure done)
            throws Refused, IOException {
        TimeoutNowRequest request = TimeoutNowRequest.parseFrom(frame.getBody());
        NodeImpl node = node(frame, request.getPeerId());
        PeerId leader = leader(link, frame, node, request.getServerId());
        return woken(node, node.handleTimeoutNowRequest(request, done));
    }

    private @Nullable Message readIndex(InboundLink link, LinkFrame frame, RpcRequestClosure done)
            throws Refused, IOException {
        ReadIndexRequest request = ReadIndexRequest.parseFrom(frame.getBody());
        NodeImpl node = node(frame, request.getPeerId());
        sender(link, request.getServerId());
        node.handleReadIndexRequest(request, new RpcResponseClosureAdapter<>() {
            @Override
            public void run(Status status) {
                ReadIndexResponse response = getResponse();
                if (response != null) {
                    done.sendResponse(response);
                } else {
                    done.run(status);
                }
            }
        });
        return null;
    }

    private @Nullable Message install(InboundLink link, LinkFrame frame, RpcRequestClosure done)
            throws Refused, IOException {
        InstallSnapshotRequest request = InstallSnapshotRequest.parseFrom(frame.getBody());
        NodeImpl node = node(frame, request.getPeerId());
        PeerId leader = leader(link, frame, node, request.getServerId());
        // A snapshot is how a full replica that fell behind learns what it may delete.
        if (!disk.hasRoomToMakeRoom(0)) {
            throw noRoom();
        }
        return woken(node, node.handleInstallSnapshot(request, done));
    }

    private static @Nullable Message getFile(LinkFrame frame, RpcRequestClosure done) throws IOException {
        return FileService.getInstance().handleGetFile(GetFileRequest.parseFrom(frame.getBody()), done);
    }

    /** The payload stays a view of the frame's bytes; JRaft copies each entry out of it. */
    private static CodedInputStream aliased(ByteString body) {
        CodedInputStream in = body.newCodedInput();
        in.enableAliasing(true);
        return in;
    }

    private NodeImpl node(LinkFrame frame, String peerText) throws Refused {
        PeerId peer = parse(peerText, self);
        Node node = NodeManager.getInstance().get(frame.getGroup(), peer);
        if (node == null || !peer.equals(self) || !node.getNodeState().isActive()) {
            throw new Refused(RaftError.ENOENT, "group " + frame.getGroup() + " has no replica " + peerText + " here");
        }
        options((NodeImpl) node).followerSleep().creditBeats();
        return (NodeImpl) node;
    }

    private PeerId leader(InboundLink link, LinkFrame frame, NodeImpl node, String text) throws Refused {
        PeerId leader = sender(link, text);
        if (!gate.admitsLeader(node, leader)) {
            throw stranger(leader, frame);
        }
        return leader;
    }

    /** The sender named in the request must be the node at the other end of the link, with its present storage. */
    private static PeerId sender(InboundLink link, String text) throws Refused {
        PeerId sender = parse(text, link.peer());
        if (!sender.equals(link.peer())) {
            throw new Refused(RaftError.EACCES, "sender: " + text + " (expected: " + link.peer() + ")");
        }
        return sender;
    }

    /** Every request names two peers, and comparing with the expected one is much cheaper than parsing. */
    private static PeerId parse(String text, PeerId expected) {
        return text.equals(expected.toString()) ? expected : RaftPeers.parse(text);
    }

    /** Raft's own entries are small and few, and without them nobody could be elected. */
    private static boolean holdsData(AppendEntriesRequest request) {
        return request.getEntriesList().stream().anyMatch(entry -> entry.getType() == EntryType.ENTRY_TYPE_DATA);
    }

    /** A full disk still takes control commands, shard entries without messages, and {@link Restrictions}. */
    private boolean mayFreeSpace(LinkFrame frame, AppendEntriesRequest request) throws IOException {
        if (!disk.hasRoomToMakeRoom(request.getData().size())) {
            return false;
        }
        return frame.getGroup().equals(GroupNames.CONTROL) || !holdsMessages(request);
    }

    private static boolean holdsMessages(AppendEntriesRequest request) throws IOException {
        int offset = 0;
        for (EntryMeta entry : request.getEntriesList()) {
            int end = offset + (int) entry.getDataLen();
            if (entry.getType() == EntryType.ENTRY_TYPE_DATA
                    && ShardEntry.parseFrom(request.getData().substring(offset, end)).getSectionsList().stream()
                            .flatMap(section -> section.getChannelsList().stream())
                            .flatMap(channel -> channel.getMessagesList().stream())
                            .anyMatch(body -> !Restrictions.includes(body))) {
                return true;
            }
            offset = end;
        }
        return false;
    }

    private static Refused noRoom() {
        return new Refused(RaftError.EBUSY, "the disk of this node is full");
    }

    private static Refused stranger(PeerId sender, LinkFrame frame) {
        return new Refused(RaftError.EACCES, sender + " is no member of group " + frame.getGroup());
    }
}
