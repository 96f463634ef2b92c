package dev.skein.replication.host;

import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.control.Fence;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.recovery.LocalGroups;
import dev.skein.replication.shard.row.Progress;
import java.util.List;

/** The control group and the shards of this node, as a forced recovery sees them. On the host thread. */
record HostedGroups(ControlReplica replica, ShardHost shards, NodeStore store, Fence fence) implements LocalGroups {

    @Override
    public void hold(String group) {
        if (GroupNames.isShard(group)) {
            shards.hold(group);
        } else {
            replica.stop();
        }
    }

    @Override
    public void release() {
        if (fence.ownExclusion().isEmpty()) {
            replica.start();
            shards.release();
        }
    }

    @Override
    public Progress progress(String group) {
        if (!GroupNames.isShard(group) || shards.groups().containsKey(group) || !shards.isStored(group)) {
            return new Progress();
        }
        return Progress.of(store.of(GroupNames.shardOf(group)));
    }

    @Override
    public void dropState(String group) {
        store.drop(List.of(GroupNames.shardOf(group)));
    }

    @Override
    public ControlGroup control() {
        return replica.group();
    }
}
