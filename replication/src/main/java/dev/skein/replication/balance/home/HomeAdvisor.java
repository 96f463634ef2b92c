package dev.skein.replication.balance.home;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.PublishCount;
import dev.skein.proto.replication.v1.ShardMove;
import dev.skein.replication.control.NamespaceLifecycle;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the home regions of all shards whose namespace has an automatic home. It keeps a few counters for each such
 * shard. A new control leader starts without them, which delays moves by half a minute. Not thread-safe.
 */
public final class HomeAdvisor {

    /** Keeps a command small. The other shards are named again after their next period. */
    private static final int CHANGES_MAX = 1_024;

    /**
     * A new home.
     *
     * @param move changes only the placement's home and quorum region
     * @param fromRegion where the shard is led now
     * @param gainMillis by how much the mean latency is expected to fall
     */
    public record Change(ShardId shard, ShardMove move, String fromRegion, int gainMillis) {

        /** Whether a state has the new home. */
        public boolean isIn(ControlState state) {
            return NamespaceLifecycle.find(state, shard.namespace())
                    .filter(namespace -> shard.number() < namespace.getPlacementsCount())
                    .map(namespace -> namespace.getPlacements(shard.number()))
                    .filter(placed -> placed.getHomeRegion().equals(move.getTo().getHomeRegion())
                            && placed.getQuorumRegion().equals(move.getTo().getQuorumRegion()))
                    .isPresent();
        }
    }

    /** The generation tells a namespace from a deleted one of the same name. */
    private record Key(String namespace, long generation, int shard) {}

    private Map<Key, ShardTrend> trends = new HashMap<>();

    /**
     * Takes the traffic since the previous call, and returns the shards that should move.
     *
     * @param alive the storage nodes that respond
     * @param counts from all nodes; those of other shards are ignored
     * @param nowMillis of a monotonic clock
     */
    public List<Change> advise(ControlState state, Set<String> alive, Collection<PublishCount> counts, long nowMillis) {
        Map<String, Map<Integer, List<PublishCount>>> byShard = new HashMap<>();
        counts.forEach(count -> byShard.computeIfAbsent(count.getNamespace(), _ -> new HashMap<>())
                .computeIfAbsent(count.getShard(), _ -> new ArrayList<>())
                .add(count));
        Round round = new Round(trends, nowMillis);
        for (Namespace namespace : state.getNamespacesList()) {
            if (namespace.getSpec().getAutoHome()) {
                LatencyModel model = new LatencyModel(state, namespace.getSpec(), alive);
                Map<Integer, List<PublishCount>> traffic =
                        byShard.getOrDefault(namespace.getSpec().getName(), Map.of());
                for (ShardPlacement placement : namespace.getPlacementsList()) {
                    round.judge(model, namespace, placement, traffic.getOrDefault(placement.getShard(), List.of()));
                }
            }
        }
        trends = round.kept;
        return round.changes;
    }

    /** One call. Only the trends of the shards that it visits are kept. */
    private static final class Round {

        private final Map<Key, ShardTrend> earlier;
        private final long nowMillis;
        private final Map<Key, ShardTrend> kept = new HashMap<>();
        private final List<Change> changes = new ArrayList<>();

        Round(Map<Key, ShardTrend> earlier, long nowMillis) {
            this.earlier = earlier;
            this.nowMillis = nowMillis;
        }

        void judge(LatencyModel model, Namespace namespace, ShardPlacement placement, List<PublishCount> counts) {
            Key key = new Key(namespace.getSpec().getName(), namespace.getGeneration(), placement.getShard());
            Optional<Site> present = model.present(placement);
            if (present.isEmpty()) {
                return;
            }
            String home = present.get().region();
            ShardTrend trend = earlier.containsKey(key) ? earlier.get(key) : new ShardTrend(home, nowMillis);
            kept.put(key, trend);
            counts.stream()
                    .filter(count -> count.getMessages() > 0)
                    .forEach(count -> trend.count(count.getRegion(), count.getMessages()));
            trend.judge(model, present.get(), nowMillis)
                    .filter(verdict -> changes.size() < CHANGES_MAX)
                    .ifPresent(verdict -> changes.add(new Change(
                            new ShardId(key.namespace(), key.shard()),
                            move(namespace, placement, verdict.site()),
                            home,
                            verdict.gainMillis())));
        }
    }

    private static ShardMove move(Namespace namespace, ShardPlacement placement, Site site) {
        ShardPlacement from =
                placement.toBuilder().clearBirthVoters().clearBirthLearners().build();
        return ShardMove.newBuilder()
                .setNamespace(namespace.getSpec().getName())
                .setEpoch(namespace.getEpoch())
                .setVersion(namespace.getVersion())
                .setFrom(from)
                .setTo(from.toBuilder().setHomeRegion(site.region()).setQuorumRegion(site.quorumRegion()))
                .build();
    }
}
