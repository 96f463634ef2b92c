package dev.skein.replication.control;

import com.google.protobuf.ByteString;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commands that a starting node finds in its control log. Until the node reaches a leader, its state is that of its
 * last snapshot, which may allow what the cluster has forbidden since. Thread-safe.
 */
public final class LoggedRevocations {

    private static final Logger LOG = LoggerFactory.getLogger(LoggedRevocations.class);

    /** By index, until the state reaches it or a leader replaces it. An operator has asked for each. */
    private final NavigableMap<Long, ControlCommand> commands = new TreeMap<>();

    private @Nullable GroupLog log;

    private final List<String> regionOrder;

    LoggedRevocations(List<String> regionOrder) {
        this.regionOrder = regionOrder;
    }

    /** Call it before the replica starts. */
    public synchronized void read(GroupLog log) {
        for (long index = log.firstIndex(); index <= log.lastIndex(); index++) {
            read(log, index);
        }
        this.log = log;
    }

    private void read(GroupLog log, long index) {
        try {
            command(log, index).ifPresent(command -> commands.put(index, command));
        } catch (NodeLogDamagedException corrupt) {
            LOG.warn("control entry {} takes effect only after its repair: {}", index, corrupt.getMessage());
        }
    }

    private static Optional<ControlCommand> command(GroupLog log, long index) {
        return log.read(index)
                .filter(record -> record.kind() == LogRecord.Kind.DATA)
                .flatMap(record -> ControlMachine.decode(
                        ByteString.copyFrom(record.payload().duplicate())))
                .filter(command -> ControlMachine.unknownFields(command) == null);
    }

    /** Drops the commands that have left the log. Returns whether there were any. */
    synchronized boolean dropReplaced() {
        int before = commands.size();
        while (log != null && !commands.isEmpty() && isReplaced(log, commands.lastEntry())) {
            commands.pollLastEntry();
        }
        return commands.size() < before;
    }

    private static boolean isReplaced(GroupLog log, Map.Entry<Long, ControlCommand> entry) {
        try {
            return !command(log, entry.getKey()).equals(Optional.of(entry.getValue()));
        } catch (NodeLogDamagedException corrupt) {
            return false;
        }
    }

    /** Whether a state lacks some of the commands. */
    public synchronized boolean areAheadOf(ControlState state) {
        commands.headMap(state.getVersion(), true).clear();
        return !commands.isEmpty();
    }

    /** The state with the commands that it has not reached yet. Only for deciding on access. */
    public synchronized ControlState addTo(ControlState state) {
        if (!areAheadOf(state)) {
            return state;
        }
        ControlMachine trial = new ControlMachine(state, regionOrder);
        commands.values().forEach(command -> trial.apply(state.getVersion(), command));
        return trial.state();
    }
}
