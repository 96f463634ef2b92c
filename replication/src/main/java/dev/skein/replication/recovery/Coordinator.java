package dev.skein.replication.recovery;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.GroupRecovery;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.RecoverRequest;
import dev.skein.proto.admin.v1.RecoverResponse;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlRecovered;
import dev.skein.proto.replication.v1.FencedNode;
import dev.skein.proto.replication.v1.FencedNodes;
import dev.skein.proto.replication.v1.ForceGroupsRequest;
import dev.skein.proto.replication.v1.ForcedGroup;
import dev.skein.proto.replication.v1.InspectGroupsRequest;
import dev.skein.proto.replication.v1.NamespacePlacements;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.RemoveLostNodes;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.StartGroupsRequest;
import dev.skein.proto.replication.v1.StopGroupsRequest;
import dev.skein.proto.replication.v1.StoredReplica;
import dev.skein.proto.replication.v1.StoredReplicas;
import dev.skein.proto.replication.v1.SurvivorReport;
import dev.skein.replication.Mutation;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.ControlBirth;
import dev.skein.replication.control.ControlVoters;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.LostNodes;
import dev.skein.replication.control.SurvivorPlacement;
import dev.skein.replication.control.Topology;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.Members;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a forced recovery:
 *
 * <ol>
 *   <li>Takes a {@link Census}, and finds the groups whose surviving voters are no majority. A dry run ends here.
 *   <li>Has every survivor fence the lost storages. From then on those groups cannot change.
 *   <li>Forces the control group if necessary, and commits the removal of the lost nodes with new placements.
 *   <li>Forces the shards, a batch at a time.
 * </ol>
 *
 * <p>To force a group, all its replicas are stopped and the best one becomes the only voter; its leader then moves to
 * the placement by ordinary membership changes. A shard's new epoch begins directly after the last entry known to be
 * committed, because the lost majority may have committed other entries at later indexes. The source's later entries
 * may have been acknowledged, so they are kept, behind the start of the epoch.
 *
 * <p>Nothing but the survivors' disks records the progress, so a recovery that fails anywhere is simply run again.
 */
public final class Coordinator {

    /** Bounds the response and the duration of one call. */
    private static final int SHARDS_PER_RUN = 1_024;

    private static final int GROUPS_PER_INSPECTION = 1_024;
    private static final int GROUPS_PER_BATCH = 32;
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long PAUSE_MILLIS = 50;
    private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

    private final ReplicationConfig config;
    private final ControlBirth birth;
    private final Peers peers;
    private final Census census;
    private final Set<String> members;
    private final long recoveryId;

    /** The first configuration of every group. */
    private final Map<String, List<String>> birthVoters = new LinkedHashMap<>();

    /** Where each shard starts if none of its replicas has survived: on its preferred leader. */
    private final Map<ShardId, String> fallbacks = new HashMap<>();

    private Coordinator(ReplicationConfig config, ControlBirth birth, Peers peers, Census census) {
        this.config = config;
        this.birth = birth;
        this.peers = peers;
        this.census = census;
        this.members = census.members();
        this.recoveryId = config.random().nextLong();
    }

    /**
     * Runs a recovery or a dry run; blocks until the recovered groups commit again.
     *
     * @param own this node's report
     * @throws ReplicationException if it is refused or interrupted by a failure
     */
    public static RecoverResponse run(
            ReplicationConfig config, ControlBirth birth, SurvivorReport own, RecoverRequest request)
            throws InterruptedException {
        try (Peers peers = new Peers(config.channels())) {
            Census census = Census.take(peers, own, request, config.regionOrder());
            return new Coordinator(config, birth, peers, census).run(request);
        }
    }

    private RecoverResponse run(RecoverRequest request) throws InterruptedException {
        List<String> regions = Topology.regions(census.state(), config.regionOrder());
        ControlCommand removal = SurvivorPlacement.attach(removal(request), census.state(), regions);
        List<String> shards = listGroups(removal);
        List<GroupSurvey> stuck =
                inspect(shards, false).stream().filter(this::isStuck).toList();
        List<GroupSurvey> taken = stuck.subList(0, Math.min(stuck.size(), SHARDS_PER_RUN));
        RecoverResponse.Builder response = RecoverResponse.newBuilder()
                .addAllLostNodes(census.lost().stream().map(NodeRecord::getNode).toList())
                .addAllSurvivingNodes(
                        census.survivors().stream().map(NodeRecord::getNode).toList())
                .setShardsIntact(shards.size() - stuck.size())
                .setShardsLeft(stuck.size() - taken.size())
                .addAllNamespaces(SurvivorPlacement.describe(removal, census.state(), regions));
        if (request.getDryRun()) {
            if (isStuck(census.control())) {
                response.setControl(report(census.control()));
            }
            inspect(names(taken), true).forEach(shard -> response.addShards(report(shard)));
            return response.build();
        }
        fence(stuck);
        if (isStuck(census.control())) {
            force(List.of(GroupNames.CONTROL)).forEach(response::setControl);
        }
        if (!census.lost().isEmpty()) {
            propose(removal(request).getRemoveLostNodes());
        }
        for (List<String> batch : batches(names(taken), GROUPS_PER_BATCH)) {
            response.addAllShards(force(batch));
        }
        return response.build();
    }

    private ControlCommand removal(RecoverRequest request) {
        return config.command()
                .setRemoveLostNodes(RemoveLostNodes.newBuilder()
                        .addAllNodes(census.fenced())
                        .setHomeRegion(request.getHomeRegion())
                        .addAllControlVoters(ControlVoters.of(census.state(), birth)))
                .build();
    }

    /** Fills the two tables, and returns the groups of all shards. */
    private List<String> listGroups(ControlCommand removal) {
        Map<String, String> memberOf =
                census.survivors().stream().collect(Collectors.toMap(NodeRecord::getNode, Peers::member));
        for (NamespacePlacements namespace : removal.getPlacements().getNamespacesList()) {
            for (ShardPlacement placed : namespace.getShardsList()) {
                fallbacks.put(
                        new ShardId(namespace.getNamespace(), placed.getShard()), memberOf.get(placed.getVoters(0)));
            }
        }
        for (Namespace namespace : census.state().getNamespacesList()) {
            for (ShardPlacement placed : namespace.getPlacementsList()) {
                ShardId shard = new ShardId(namespace.getSpec().getName(), placed.getShard());
                birthVoters.put(GroupNames.of(shard, namespace.getGeneration()), placed.getBirthVotersList());
                fallbacks.putIfAbsent(shard, memberOf.get(placed.getVoters(0)));
            }
        }
        return List.copyOf(birthVoters.keySet());
    }

    private List<String> birthVoters(GroupSurvey group) {
        return birthVoters.getOrDefault(group.group(), ControlBirth.members(birth.voters()));
    }

    /** Every survivor has a replica of the control group. */
    private String fallback(GroupSurvey group) {
        return GroupNames.isShard(group.group()) ? fallbacks.getOrDefault(GroupNames.shardOf(group.group()), "") : "";
    }

    private boolean isStuck(GroupSurvey group) {
        return !group.hasQuorum(members, birthVoters(group));
    }

    private GroupRecovery.Builder report(GroupSurvey group) {
        return group.report(fallback(group));
    }

    private List<GroupSurvey> inspect(List<String> groups, boolean times) throws InterruptedException {
        List<GroupSurvey> surveys = new ArrayList<>();
        for (List<String> batch : batches(groups, GROUPS_PER_INSPECTION)) {
            InspectGroupsRequest request = InspectGroupsRequest.newBuilder()
                    .addAllGroups(batch)
                    .setTimes(times)
                    .build();
            surveys.addAll(
                    surveys(batch, callAll("reading the replicas", (member, stub) -> stub.inspectGroups(request))));
        }
        return surveys;
    }

    private static List<GroupSurvey> surveys(List<String> groups, List<StoredReplicas> responses) {
        Map<String, List<StoredReplica>> replicas = responses.stream()
                .flatMap(response -> response.getReplicasList().stream())
                .collect(Collectors.groupingBy(StoredReplica::getGroup));
        return groups.stream()
                .map(group -> new GroupSurvey(group, replicas.getOrDefault(group, List.of())))
                .toList();
    }

    /** Fences the lost nodes, and voters that are not registered, such as the earlier storage of a wiped node. */
    private void fence(List<GroupSurvey> stuck) throws InterruptedException {
        List<FencedNode> absent = stuck.stream()
                .flatMap(group -> group.voters(birthVoters(group)).stream().flatMap(List::stream))
                .distinct()
                .map(voter -> LostNodes.fence(Members.node(voter).value(), Members.incarnation(voter)))
                .filter(fence ->
                        census.survivors().stream().noneMatch(node -> LostNodes.isFenced(List.of(fence), node)))
                .toList();
        FencedNodes request = FencedNodes.newBuilder()
                .addAllNodes(LostNodes.merge(census.fenced(), absent))
                .build();
        callAll("fencing the lost nodes", (member, stub) -> stub.fenceNodes(request));
    }

    /** Stops the groups, forces those that still have no quorum, and waits until they commit. */
    private List<GroupRecovery> force(List<String> groups) throws InterruptedException {
        List<ForcedGroup> forced = new ArrayList<>();
        List<GroupRecovery> reports = new ArrayList<>();
        try {
            StopGroupsRequest stop = StopGroupsRequest.newBuilder()
                    .setRecoveryId(recoveryId)
                    .addAllGroups(groups)
                    .build();
            for (GroupSurvey group :
                    surveys(groups, callAll("stopping the replicas", (member, stub) -> stub.stopGroups(stop)))) {
                if (isStuck(group)) {
                    GroupRecovery.Builder report = report(group);
                    forced.add(
                            GroupNames.isShard(group.group())
                                    ? forceShard(group, report)
                                    : forceControl(group, report));
                    reports.add(report.build());
                }
            }
            // No other replica may be able to vote once a source can lead.
            send(forced, (group, member) -> group.getLearnersList().contains(member));
            send(forced, (group, member) -> group.getSource().equals(member));
        } finally {
            start();
        }
        awaitCommitted(forced);
        return reports;
    }

    private ForcedGroup forceShard(GroupSurvey shard, GroupRecovery.Builder report) {
        report.setEpoch(config.random().nextLong() >>> 1 | 1);
        // Without a log time: the entries that move behind this one keep their own.
        ShardEntry.Builder first = Mutation.RECOVERY_KEEPS_EPOCH.isOn()
                ? ShardEntry.newBuilder().setTimeMs(1)
                : ShardEntry.newBuilder().setNewEpoch(report.getEpoch());
        if (recordsRecoveries()) {
            first.getRecoveryBuilder()
                    .setEpoch(report.getEpoch())
                    .setTimeMs(config.time().wallMillis())
                    .setKeptUntilMs(report.getLastEntryMs());
        }
        return shard.force(shard.committedIndex(), first.build().toByteString(), fallback(shard));
    }

    private ForcedGroup forceControl(GroupSurvey control, GroupRecovery.Builder report) {
        ControlCommand.Builder first = config.command();
        ControlRecovered.Builder recovered = first.getControlRecoveredBuilder();
        if (recordsRecoveries()) {
            recovered
                    .getRecoveryBuilder()
                    .setTimeMs(first.getTimeMs())
                    .setKeptVersion(control.lastIndex())
                    .setKeptUntilMs(report.getLastEntryMs());
        }
        return control.force(control.lastIndex(), first.build().toByteString(), fallback(control));
    }

    /**
     * Backups need to know when each group was forced, and what it kept. During an upgrade, a survivor may
     * be of a release that stops at such a record.
     */
    private boolean recordsRecoveries() {
        return FeatureGate.serves(census.state());
    }

    private void send(List<ForcedGroup> forced, BiPredicate<ForcedGroup, String> concerns) throws InterruptedException {
        callAll(
                "forcing the replicas",
                (member, stub) -> stub.forceGroups(ForceGroupsRequest.newBuilder()
                        .setRecoveryId(recoveryId)
                        .addAllGroups(forced.stream()
                                .filter(group -> concerns.test(group, member))
                                .toList())
                        .build()));
    }

    private void start() throws InterruptedException {
        StartGroupsRequest request =
                StartGroupsRequest.newBuilder().setRecoveryId(recoveryId).build();
        try {
            callAll("starting the replicas", (member, stub) -> stub.startGroups(request));
        } catch (ReplicationException failed) {
            // They start by themselves later, and this must not hide an earlier failure.
            LOG.warn("recovery: {}", failed.getMessage());
        }
    }

    private void awaitCommitted(List<ForcedGroup> forced) throws InterruptedException {
        Map<String, Long> waiting = new HashMap<>();
        forced.forEach(group -> waiting.put(group.getGroup(), group.getKeptIndex() + 2));
        long deadline = config.time().nanoTime() + PATIENCE_NANOS;
        while (true) {
            for (GroupSurvey group : inspect(List.copyOf(waiting.keySet()), false)) {
                waiting.computeIfPresent(
                        group.group(), (name, index) -> group.committedIndex() >= index ? null : index);
            }
            if (waiting.isEmpty()) {
                return;
            }
            pause(deadline, "groups " + waiting.keySet() + " were forced, but have not started; see the nodes' logs");
        }
    }

    /** Tries one survivor after the other: all but the leader refuse at once. */
    private void propose(RemoveLostNodes removal) throws InterruptedException {
        long deadline = config.time().nanoTime() + PATIENCE_NANOS;
        for (int turn = 0; ; turn++) {
            NodeRecord node = census.survivors().get(turn % census.survivors().size());
            try {
                peers.all(List.of(node), "removing the lost nodes", (member, stub) -> stub.proposeRemoval(removal));
                return;
            } catch (ReplicationException refused) {
                pause(deadline, refused.error().getText());
            }
        }
    }

    private void pause(long deadline, String failure) throws InterruptedException {
        if (config.time().nanoTime() - deadline > 0) {
            throw new ReplicationException(Reason.REASON_RECOVERY_REFUSED, failure);
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }

    private <T> List<T> callAll(String step, Peers.Call<T> call) throws InterruptedException {
        return peers.all(census.survivors(), step, call);
    }

    private static List<String> names(List<GroupSurvey> groups) {
        return groups.stream().map(GroupSurvey::group).toList();
    }

    private static List<List<String>> batches(List<String> groups, int size) {
        return IntStream.iterate(0, from -> from < groups.size(), from -> from + size)
                .mapToObj(from -> groups.subList(from, Math.min(groups.size(), from + size)))
                .toList();
    }
}
