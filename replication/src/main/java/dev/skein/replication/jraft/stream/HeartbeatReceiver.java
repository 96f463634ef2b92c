package dev.skein.replication.jraft.stream;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.skein.core.Checks;
import dev.skein.proto.replication.v1.HeartbeatSlot;
import dev.skein.proto.replication.v1.Heartbeats;
import dev.skein.proto.replication.v1.LinkFrame;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Unpacks the merged heartbeats of one stream, has each handled by its replica, and merges the responses. A heartbeat
 * that could block the others, or that is likely to be refused, goes the way of a single one.
 */
public final class HeartbeatReceiver {

    /** This node's replicas. */
    public interface Followers {
        /** Handles a heartbeat if its replica follows the sender already and is not locked; empty otherwise. */
        Optional<Message> tryHeartbeat(PeerId sender, AppendEntriesRequest request);
    }

    private record Slot(ByteString body, AppendEntriesRequest request) {}

    private final InboundLink link;
    private final Followers followers;
    private final Executor thread;

    /** Used only by gRPC's calls, which are serial. */
    private final Map<Integer, Slot> slots = new HashMap<>();

    /** @param thread runs tasks in order, and continues on another thread when one of them blocks */
    HeartbeatReceiver(InboundLink link, Followers followers, Executor thread) {
        this.link = link;
        this.followers = followers;
        this.thread = thread;
    }

    /** Takes every frame of kind {@code HEARTBEATS}, also under overload: later ones rely on its slots. */
    void receive(LinkFrame frame) {
        Round round;
        try {
            round = new Round(frame.getCallId(), unpack(Heartbeats.parseFrom(frame.getBody())));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            link.refused();
            link.reply(frame, RaftResponses.error(RaftError.EINVAL, String.valueOf(e.getMessage())));
            return;
        }
        if (link.reserve(round.heartbeats.size())) {
            thread.execute(round::start);
        } else {
            for (int i = 0; i < round.heartbeats.size(); i++) {
                link.busy(round.single(i));
            }
        }
    }

    private List<Slot> unpack(Heartbeats message) throws InvalidProtocolBufferException {
        for (HeartbeatSlot changed : message.getChangedList()) {
            define(changed.getSlot(), changed.getRequest());
        }
        int count = message.getSlotsCount();
        int countMax = LinkLimits.HEARTBEATS_PER_FRAME_MAX;
        Checks.check(count >= 1 && count <= countMax, "slots", count, "1 to " + countMax);
        List<Slot> heartbeats = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Slot slot = slots.get(message.getSlots(i));
            if (slot == null) {
                throw new IllegalArgumentException(Checks.text("slot", message.getSlots(i), "one that was defined"));
            }
            heartbeats.add(slot);
        }
        return heartbeats;
    }

    private void define(int number, ByteString body) throws InvalidProtocolBufferException {
        int slotsMax = LinkLimits.HEARTBEAT_SLOTS_MAX;
        Checks.check(number >= 0 && number < slotsMax, "slot", number, "below " + slotsMax);
        slots.remove(number);
        int bytesMax = LinkLimits.HEARTBEAT_BYTES_MAX;
        Checks.check(body.size() <= bytesMax, "request", body.size() + " bytes", "at most " + bytesMax);
        AppendEntriesRequest request = AppendEntriesRequest.parseFrom(body);
        Checks.check(RaftMessage.isHeartbeat(request), "request", "an append", "a heartbeat");
        slots.put(number, new Slot(body, request));
    }

    /** The heartbeats of one frame. Each is a task of its own, so that one that blocks delays no response for long. */
    private final class Round {

        private final long firstId;
        private final List<Slot> heartbeats;

        /** Accepted and not yet answered. Guarded by the monitor. */
        private final BitSet accepted = new BitSet();

        Round(long firstId, List<Slot> heartbeats) {
            this.firstId = firstId;
            this.heartbeats = heartbeats;
        }

        void start() {
            for (int i = 0; i < heartbeats.size(); i++) {
                int position = i;
                thread.execute(() -> handle(position));
            }
        }

        private void handle(int position) {
            AppendEntriesRequest request = heartbeats.get(position).request;
            Optional<Message> response;
            try {
                response = followers.tryHeartbeat(link.peer(), request);
            } finally {
                link.unreserve();
            }
            if (response.isEmpty()) {
                link.handle(single(position));
            } else if (RaftResponses.accepts(response.get(), request.getTerm())) {
                accept(position);
            } else {
                link.reply(single(position), response.get());
            }
        }

        private synchronized void accept(int position) {
            if (accepted.isEmpty()) {
                thread.execute(this::respond);
            }
            accepted.set(position);
        }

        private void respond() {
            byte[] bits;
            synchronized (this) {
                bits = accepted.toByteArray();
                accepted.clear();
            }
            link.send(LinkFrame.newBuilder()
                    .setCallId(firstId)
                    .setKind(LinkFrame.Kind.HEARTBEATS_ACCEPTED)
                    .setBody(ByteString.copyFrom(bits))
                    .build());
        }

        LinkFrame single(int position) {
            Slot slot = heartbeats.get(position);
            return new RaftMessage(LinkFrame.Kind.HEARTBEAT, slot.request.getGroupId(), slot.body)
                    .frame(firstId + position);
        }
    }
}
