package dev.skein.replication.host;

import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.control.ControlBirth;
import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.control.ControlVoters;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.adapter.GroupSetup;
import dev.skein.replication.jraft.adapter.JRaftRuntime;
import dev.skein.replication.jraft.adapter.JRaftShardLog;
import dev.skein.replication.jraft.offline.ForcedLog;
import dev.skein.replication.jraft.storage.Tombstone;
import dev.skein.replication.nodelog.GroupLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Starts and stops this node's replica of the control group. Only a forced recovery stops it before the node ends. */
final class ControlReplica {

    private final ReplicationConfig config;
    private final ControlBirth birth;
    private final JRaftRuntime runtime;
    private final ControlGroup group;
    private final String member;
    private boolean running;

    /** @param member this node, as {@code node:incarnation} */
    ControlReplica(
            ReplicationConfig config, ControlBirth birth, JRaftRuntime runtime, ControlGroup group, String member) {
        this.config = config;
        this.birth = birth;
        this.runtime = runtime;
        this.group = group;
        this.member = member;
    }

    static Path directory(ReplicationConfig config) {
        return config.dataDirectory().resolve("groups").resolve(GroupNames.CONTROL);
    }

    ControlGroup group() {
        return group;
    }

    synchronized void start() {
        if (running) {
            return;
        }
        GroupLog entries = runtime.nodeLog().group(GroupNames.CONTROL);
        new ForcedLog(directory(config), entries).complete();
        group.loggedRevocations().read(entries);
        group.whenApplied(entries::committed);
        group.attach(JRaftShardLog.start(runtime, setup(), group));
        // Nobody reads old control entries back.
        entries.retainFrom(Long.MAX_VALUE);
        running = true;
    }

    private GroupSetup setup() {
        Optional<Tombstone> tombstone;
        try {
            tombstone = Tombstone.read(directory(config));
        } catch (IOException failed) {
            throw new UncheckedIOException("control group: tombstone not read", failed);
        }
        List<String> voters = ControlBirth.members(birth.voters());
        List<String> learners = ControlBirth.members(birth.learners());
        boolean born = tombstone.isEmpty() && (voters.contains(member) || learners.contains(member));
        return new GroupSetup(
                GroupNames.CONTROL,
                directory(config),
                born ? voters : List.of(),
                born ? learners : List.of(),
                GroupTiming.ofControl(config, group::state, state -> ControlVoters.of(state, birth)),
                true,
                tombstone);
    }

    synchronized void stop() {
        if (running) {
            running = false;
            group.stop();
        }
    }
}
