package dev.skein.systemtests.faults.result;

import dev.skein.local.check.Damage;
import dev.skein.local.check.MembersKnown;
import dev.skein.local.check.Quiet;
import dev.skein.local.check.Quiet.NodeInTheEnd;
import dev.skein.local.check.Target;
import dev.skein.local.check.Trouble;
import dev.skein.local.check.Verdict;
import dev.skein.local.history.History;
import dev.skein.systemtests.faults.environment.PowerBack;
import dev.skein.systemtests.faults.plan.FaultPlan;
import dev.skein.systemtests.faults.plan.PlannedRound;
import java.util.List;
import java.util.Map;

/**
 * What a run leaves behind.
 *
 * @param plan what was wanted
 * @param history every operation, and what is left
 * @param rounds as they were scheduled
 * @param episodes faults as they were
 * @param troubles the rounds, from the first fault to the last healing
 * @param damages of storage
 * @param powerBacks how power cuts ended
 * @param slowReasons with which slow consumers were let go
 * @param groups shards that should be quiet in the end
 * @param disquiet why they are not
 * @param members who was in a channel in the end
 * @param extraVerdicts those on deletions and consumers; empty if the run had none
 * @param changes the rounds that changed the cluster
 * @param targets what they measured
 * @param nodes in the end
 * @param left what may be left of them
 * @param problems what could not be done or read; a run with one has not been proved
 * @param failures reasons of failed and open publishes
 * @param startNanos when the traffic started
 * @param endNanos when it ended
 */
public record FaultRun(
        FaultPlan plan,
        History history,
        List<PlannedRound> rounds,
        List<Episode> episodes,
        List<Trouble> troubles,
        List<Damage> damages,
        List<PowerBack> powerBacks,
        List<String> slowReasons,
        int groups,
        List<String> disquiet,
        MembersKnown.Roll members,
        List<Verdict> extraVerdicts,
        List<Trouble> changes,
        List<Target> targets,
        List<NodeInTheEnd> nodes,
        Quiet.Bounds left,
        List<String> problems,
        Map<String, Long> failures,
        long startNanos,
        long endNanos) {

    public FaultRun {
        rounds = List.copyOf(rounds);
        episodes = List.copyOf(episodes);
        troubles = List.copyOf(troubles);
        problems = List.copyOf(problems);
    }

    long seconds() {
        return Math.max(1, (endNanos - startNanos) / 1_000_000_000L);
    }
}
