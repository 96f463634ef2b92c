package dev.skein.replication.host;

import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.SetControlVoters;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.control.ControlBirth;
import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.control.ControlVoters;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.Topology;
import dev.skein.replication.control.VoterChoice;
import dev.skein.replication.control.VoterHealth;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.group.ShardLog;
import dev.skein.replication.jraft.rpc.RaftLinks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the control group while this node leads it: its members follow the registered nodes (the chosen voters vote,
 * under their newest identity; everyone else learns), and leadership goes to the voter that should have it. On the host thread.
 */
final class ControlTicker {

    private static final Logger LOG = LoggerFactory.getLogger(ControlTicker.class);

    private static final long TICK_MILLIS = 1_000;

    private final ControlGroup control;
    private final ControlBirth birth;
    private final ReplicationConfig config;
    private final NodeId self;
    private final LeaderChoice choice;
    private final RaftLinks links;
    private final DiskFitness disk;
    private final VoterHealth health;
    private CompletableFuture<?> choosing = CompletableFuture.completedFuture(null);

    ControlTicker(
            ControlGroup control, ControlBirth birth, RaftLinks links, LeaderChoice choice, ReplicationConfig config) {
        this.control = control;
        this.birth = birth;
        this.config = config;
        this.self = new NodeId(config.self().getNode());
        this.choice = choice;
        this.links = links;
        this.health = new VoterHealth(self, links, config.time());
        this.disk = links.disk();
    }

    void start(NodeThreads threads) {
        threads.repeat(TICK_MILLIS, TICK_MILLIS, "control group maintenance failed", this::tick);
    }

    private void tick() {
        health.observe(control.state());
        control.snapshotTopology();
        control.dropReplacedCommands();
        Optional<ShardLog> log = control.log();
        if (control.leads() && log.isPresent()) {
            lead(log.get(), control.state());
        }
    }

    private void lead(ShardLog log, ControlState state) {
        List<String> voters = ControlVoters.of(state, birth);
        if (FeatureGate.serves(state)) {
            chooseVoters(log, state);
        }
        List<NodeRecord> wantedVoters = new ArrayList<>();
        List<NodeRecord> wantedLearners = new ArrayList<>();
        for (NodeRecord node : state.getNodesList()) {
            (voters.contains(node.getNode()) ? wantedVoters : wantedLearners).add(node);
        }
        if (log.stepTowards(ControlBirth.members(wantedVoters), ControlBirth.members(wantedLearners))) {
            // Refused, since it says nothing, but an entry.
            control.propose(config.command().build());
        }
        choice.wanted(voters, Set.copyOf(state.getDrainingList()), disk.wantsLeadership())
                .ifPresent(node -> log.transferLeadership(node).exceptionally(refused -> {
                    LOG.debug("control leadership transfer failed: {}", refused.getMessage());
                    return null;
                }));
    }

    private void chooseVoters(ShardLog log, ControlState state) {
        List<NodeId> voting = ShardLog.Status.nodes(log.status().voters());
        List<String> present = ControlVoters.of(state, birth);
        List<String> chosen = VoterChoice.choose(
                ControlVoters.records(state, birth),
                Topology.staying(state),
                Topology.regions(state, config.regionOrder()),
                node -> health.of(node, state, voting));
        if (!chosen.equals(present) && choosing.isDone()) {
            LOG.info("the voters of the control group change from {} to {}", present, chosen);
            choosing = control.propose(config.command()
                    .setSetControlVoters(SetControlVoters.newBuilder().addAllVoters(chosen))
                    .build());
        }
    }

    /** Hands leadership, if it is here, to the first voter that can take it. May wait for the group's lock; any thread. */
    void giveUp() {
        Optional<ShardLog> log = control.log();
        if (log.isEmpty() || !control.leads()) {
            return;
        }
        for (String voter : ControlVoters.of(control.state(), birth)) {
            NodeId heir = new NodeId(voter);
            boolean able = !heir.equals(self) && links.mayLead(heir);
            if (able && !log.get().transferLeadership(heir).isCompletedExceptionally()) {
                LOG.info("transferring control leadership to {}: the local disk is stalled", heir);
                return;
            }
        }
    }
}
