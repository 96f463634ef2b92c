package dev.skein.replication.host;

import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.GetReplicaRequest;
import dev.skein.proto.replication.v1.GetReplicaResponse;
import dev.skein.proto.replication.v1.StateCheckGrpc;
import dev.skein.replication.group.ShardLog.Settled;
import dev.skein.replication.jraft.Members;
import dev.skein.replication.jraft.rpc.RaftLinks;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Whether a group can do without the replica of a node that it has moved away from. It can when those that the placement names are its only members, for good, and each of them has
 * everything that the replica could still give them.
 */
record DeletionConsent(RaftLinks links) {

    private static final long ANSWER_MILLIS_MAX = 2_000;

    /**
     * Asks all members; blocks for their answers.
     *
     * @param placed where the group's replicas should be, without this node
     * @return since when the group has only these members; empty when it still needs the replica, or somebody can't be asked
     */
    Optional<Settled> ask(String group, Set<NodeId> placed) {
        GetReplicaRequest request =
                GetReplicaRequest.newBuilder().setGroup(group).build();
        List<GetReplicaResponse> answers = new ArrayList<>();
        for (NodeId node : placed) {
            Optional<Channel> channel = links.channel(node);
            if (channel.isEmpty()) {
                return Optional.empty();
            }
            try {
                answers.add(StateCheckGrpc.newBlockingStub(channel.get())
                        .withDeadlineAfter(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS)
                        .getReplica(request));
            } catch (StatusRuntimeException notNow) {
                return Optional.empty();
            }
        }
        return judge(placed, answers);
    }

    static Optional<Settled> judge(Set<NodeId> placed, List<GetReplicaResponse> answers) {
        return answers.stream()
                .filter(answer -> answer.getMembersCount() > 0)
                .max(Comparator.comparingLong(GetReplicaResponse::getTerm))
                .map(leader -> new Settled(leader.getMembersList(), leader.getTerm(), leader.getIndex()))
                .filter(settled -> nodes(settled).equals(placed))
                .filter(settled -> answers.stream()
                        .allMatch(answer -> answer.getWhole() && answer.getAppliedIndex() >= settled.index()));
    }

    private static Set<NodeId> nodes(Settled settled) {
        return settled.members().stream().map(Members::node).collect(Collectors.toSet());
    }
}
