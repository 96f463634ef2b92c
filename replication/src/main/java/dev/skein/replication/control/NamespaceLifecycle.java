package dev.skein.replication.control;

import static dev.skein.replication.control.ControlMachine.refuse;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.ControlStateOrBuilder;
import dev.skein.proto.replication.v1.DeleteNamespace;
import dev.skein.proto.replication.v1.FinishRestore;
import dev.skein.proto.replication.v1.RecordBackup;
import dev.skein.replication.ReplicationException;
import java.util.Optional;

/** The rules for deleting a namespace, and for the restoring state that it may begin in. Stateless. */
public final class NamespaceLifecycle {

    static final int RESTORE_ID_BYTES_MAX = 128;

    private NamespaceLifecycle() {}

    /** The namespace of a name, also if it is being restored. */
    public static Optional<Namespace> find(ControlStateOrBuilder state, String name) {
        return state.getNamespacesList().stream()
                .filter(namespace -> namespace.getSpec().getName().equals(name))
                .findFirst();
    }

    /** The same, or else throws a {@link ReplicationException}. */
    public static Namespace require(ControlStateOrBuilder state, String name) {
        return find(state, name)
                .orElseThrow(() -> new ReplicationException(
                        Reason.REASON_UNKNOWN_NAMESPACE, Checks.text("namespace", name, "an existing namespace")));
    }

    /**
     * Whether a state proves that a generation of a namespace was deleted. A generation is the number of deletions
     * before the creation, so a state with more deletions is later than the creation, and needs no list of names.
     */
    public static boolean isDeleted(ControlState state, String name, long generation) {
        return state.getNamespaceDeletions() > generation
                && find(state, name)
                        .filter(found -> found.getGeneration() == generation)
                        .isEmpty();
    }

    /** Whether a creation repeats the one that began a restore. */
    static boolean isRepeatedRestore(ControlStateOrBuilder state, ControlCommand command) {
        return !command.getRestoreId().isEmpty()
                && find(state, command.getCreateNamespace().getName())
                        .filter(found -> found.getRestoreId().equals(command.getRestoreId()))
                        .isPresent();
    }

    /** Gives a new namespace its generation, and the restoring state if the command asks for it. */
    static void begin(ControlState.Builder next, Namespace.Builder created, ControlCommand command)
            throws ControlMachine.Refusal {
        int bytes = command.getRestoreIdBytes().size();
        if (bytes > RESTORE_ID_BYTES_MAX) {
            throw refuse(
                    Reason.REASON_INVALID_ARGUMENT,
                    Checks.text("restore id", bytes + " bytes", "at most " + RESTORE_ID_BYTES_MAX));
        }
        created.setGeneration(next.getNamespaceDeletions())
                .setRestoring(bytes > 0)
                .setRestoreId(command.getRestoreId());
        if (command.hasRestoredAccess()) {
            ControlMachine.refuseIf(DeadLetterChannels.problem(command.getRestoredAccess()));
            created.setAccess(command.getRestoredAccess());
        }
    }

    static void finishRestore(ControlState.Builder next, FinishRestore command) throws ControlMachine.Refusal {
        Namespace.Builder namespace = next.getNamespacesBuilder(indexOf(next, command.getName()));
        if (command.getRestoreId().isEmpty() || !namespace.getRestoreId().equals(command.getRestoreId())) {
            throw refuse(
                    Reason.REASON_ALREADY_EXISTS,
                    Checks.text("namespace", command.getName(), "one that this restore has created"));
        }
        if (namespace.getRestoring()) {
            namespace.setRestoring(false).setVersion(namespace.getVersion() + 1);
        }
    }

    static void delete(ControlState.Builder next, DeleteNamespace command) throws ControlMachine.Refusal {
        int at = indexOf(next, command.getName());
        long epoch = next.getNamespaces(at).getEpoch();
        if (command.getEpoch() != 0 && command.getEpoch() != epoch) {
            throw refuse(
                    Reason.REASON_WRONG_EPOCH,
                    Checks.text("epoch", Long.toUnsignedString(command.getEpoch()), Long.toUnsignedString(epoch))
                            + "; namespace " + command.getName() + " has been created again");
        }
        next.removeNamespaces(at).setNamespaceDeletions(next.getNamespaceDeletions() + 1);
    }

    static int indexOf(ControlState.Builder state, String name) throws ControlMachine.Refusal {
        for (int i = 0; i < state.getNamespacesCount(); i++) {
            if (state.getNamespaces(i).getSpec().getName().equals(name)) {
                return i;
            }
        }
        throw refuse(Reason.REASON_UNKNOWN_NAMESPACE, Checks.text("namespace", name, "an existing namespace"));
    }

    static void recordBackup(ControlState.Builder next, ControlCommand command) {
        RecordBackup backup = command.getRecordBackup();
        long millis = Math.min(backup.getTimeMs(), command.getTimeMs());
        for (int i = 0; i < next.getNamespacesCount(); i++) {
            Namespace namespace = next.getNamespaces(i);
            if (backup.getEpochsOrDefault(namespace.getSpec().getName(), 0) == namespace.getEpoch()) {
                // A time in the future came from a wrong clock, and would hide the age of later backups.
                long before = namespace.getBackupMs() > command.getTimeMs() ? 0 : namespace.getBackupMs();
                next.getNamespacesBuilder(i).setBackupMs(Math.max(before, millis));
            }
        }
    }
}
