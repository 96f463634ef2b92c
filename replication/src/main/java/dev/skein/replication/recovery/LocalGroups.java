package dev.skein.replication.recovery;

import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.shard.row.Progress;

/** What a recovery needs from the node that hosts the groups. Called on the host thread. */
public interface LocalGroups {

    /** Stops a group's replica, if it runs, and starts none until {@link #release}. */
    void hold(String group);

    /** Starts the replicas that were held. */
    void release();

    /** How far the store of a shard is whose replica does not run; for any other group, at the beginning. */
    Progress progress(String group);

    /** Deletes the store of a held shard. Its next start rebuilds it from snapshot and log. */
    void dropState(String group);

    /** The control group's replica. */
    ControlGroup control();
}
