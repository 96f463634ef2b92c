package dev.skein.replication.host;

import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.storage.SavedTerm;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.NodeLog;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this node's replica of the control group has ever promised anything: taken up a term, voted, or taken an entry. Read from disk,
 * where every promise is before it is given: a replica that voted but has heard of no leader looks like a new one from outside.
 * Thread-safe; blocks for a small read.
 *
 * @param directory the control group's
 * @param nodeLog the log of the same storage
 */
record ControlPromises(Path directory, NodeLog nodeLog) {

    private static final Logger LOG = LoggerFactory.getLogger(ControlPromises.class);

    /** True only if it is certain that there are none: the replica may as well never have started. */
    boolean none() {
        try {
            return SavedTerm.of(directory) == 0
                    && nodeLog.find(GroupNames.CONTROL)
                            .map(ControlPromises::isEmpty)
                            .orElse(true);
        } catch (IOException | RuntimeException unreadable) {
            LOG.debug("control group: term and vote not read: {}", unreadable.getMessage());
            return false;
        }
    }

    private static boolean isEmpty(GroupLog log) {
        return log.firstIndex() == 1 && log.lastIndex() == 0;
    }
}
