package dev.skein.backup.internal;

import dev.skein.backup.model.BackupException;
import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.core.Checks;
import dev.skein.proto.backup.v1.BeginBackupResponse;
import dev.skein.proto.backup.v1.ControlPosition;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.replication.v1.ControlRecovery;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Compares states of the control group, which holds the namespaces, their settings and the consumer groups. */
final class ControlHistory {

    private ControlHistory() {}

    /**
     * Refuses a node of another cluster, or one whose state precedes the last increment's. A restore would take that
     * state for the newest, and pruning would drop the namespaces that it lacks.
     *
     * @param epochs of the namespaces in all increments
     */
    static void checkFollows(Manifest last, BeginBackupResponse node, Supplier<Set<Long>> epochs) {
        boolean same = sharesStorage(last.getControl(), node.getControl()) || sharesNamespace(node, epochs.get());
        // A node that has restarted without a quorum may have no state yet.
        if (same || (node.getNamespacesList().isEmpty() && node.getWithoutControlLeader())) {
            checkNotBehind(last, node);
        }
        if (!same) {
            throw new BackupException(
                    BackupException.Problem.OTHER_CLUSTER,
                    "the backup is of an earlier cluster with the same configuration: this one has none of its"
                            + " namespaces or disks. Restore from it, and use another directory for new backups");
        }
    }

    private static void checkNotBehind(Manifest last, BeginBackupResponse node) {
        ControlPosition known = last.getControl();
        ControlPosition now = node.getControl();
        if (!node.hasControl()
                || !known.getRecordsRecoveries()
                || !known.getRecoveriesList().containsAll(now.getRecoveriesList())) {
            return;
        }
        boolean missed = known.getRecoveriesCount() > 0
                && !now.getRecoveriesList().contains(known.getRecoveriesList().getLast());
        if (!missed && now.getVersion() >= known.getVersion()) {
            return;
        }
        if (missed) {
            throw missedRecovery("the node");
        }
        String text = Checks.text(
                        "version of the node's cluster state",
                        now.getVersion(),
                        "at least " + known.getVersion() + ", which the backup has")
                + "; try again at another node, or recover first if the control group has lost its quorum. If"
                + " the cluster's disks were rolled back, use another backup directory";
        throw new SkeinException(Reason.READ_NOT_CONFIRMED, text, RetryAdvice.NEVER, Map.of());
    }

    private static boolean sharesStorage(ControlPosition one, ControlPosition other) {
        return !Collections.disjoint(one.getStoragesList(), other.getStoragesList());
    }

    /** A backup that lists no namespace has nothing to lose. */
    private static boolean sharesNamespace(BeginBackupResponse node, Set<Long> epochs) {
        return epochs.isEmpty()
                || node.getNamespacesList().stream().anyMatch(each -> epochs.contains(each.getEpoch()))
                || !Collections.disjoint(node.getRestoringMap().values(), epochs);
    }

    /** Whether the cluster may have been built again between two increments, which releases before 0.3.0 allowed. */
    static boolean isRebuiltBetween(Manifest earlier, Manifest later) {
        return !sharesStorage(earlier.getControl(), later.getControl())
                && Collections.disjoint(
                        earlier.getExistingMap().values(),
                        later.getExistingMap().values());
    }

    /** Whether the cluster may have lost state between two increments, by a recovery or by being built again. */
    static boolean isBrokenBetween(Manifest earlier, Manifest later) {
        return recoveries(earlier, later).findAny().isPresent() || isRebuiltBetween(earlier, later);
    }

    /** An old majority that reaches no survivor continues the history that a recovery has ended. */
    static BackupException missedRecovery(String source) {
        return new BackupException(
                BackupException.Problem.OTHER_CLUSTER,
                source + " has not taken part in a forced recovery that the backup has; stop the nodes that were"
                        + " declared lost, and use a survivor or another backup directory");
    }

    /** The recorded forced recoveries between two increments, oldest first. */
    static Stream<ControlRecovery> recoveries(Manifest earlier, Manifest later) {
        List<ControlRecovery> known = earlier.getControl().getRecoveriesList();
        return later.getControl().getRecoveriesList().stream()
                .filter(each -> earlier.hasControl() ? !known.contains(each) : each.getTimeMs() > earlier.getTimeMs());
    }
}
