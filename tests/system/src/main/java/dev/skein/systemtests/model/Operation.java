package dev.skein.systemtests.model;

import dev.skein.client.Change;
import dev.skein.client.Mentions;
import dev.skein.client.RoomChange;
import dev.skein.systemtests.model.nodes.Site;
import dev.skein.systemtests.model.reference.GroupModel;
import dev.skein.systemtests.model.reference.Policy;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * One step of a trial. A step whose namespace, group or backup does not exist does nothing, so every subsequence of a
 * sequence is valid too.
 */
sealed interface Operation {

    /** Changes the cluster and the model alike. */
    void apply(Trial trial) throws IOException;

    /** The prefix of the channels to read afterwards. */
    default Optional<String> affects() {
        return Optional.of("");
    }

    /** Can run while a node is down. Any other step ends the outage first. */
    sealed interface DuringOutage extends Operation {}

    /** Changes one channel. */
    sealed interface OnChannel extends Operation {
        String channel();

        @Override
        default Optional<String> affects() {
            return Optional.of(channel());
        }
    }

    /** Changes one namespace. */
    sealed interface OnNamespace extends Operation {
        String namespace();

        @Override
        default Optional<String> affects() {
            return Optional.of(namespace() + ":");
        }
    }

    /** Changes no message, except for dead letters. */
    sealed interface Passive extends Operation {
        @Override
        default Optional<String> affects() {
            return Optional.empty();
        }
    }

    /** Publishes messages one by one. An empty key and a TTL of 0 mean none. */
    record Publish(Site via, String channel, int count, String key, int ttlHours, boolean poison)
            implements OnChannel, DuringOutage {
        @Override
        public void apply(Trial trial) {
            trial.messages.publish(this);
        }
    }

    /** Publishes the channel's last message again, with the same message id. */
    record Republish(Site via, String channel) implements OnChannel, DuringOutage {
        @Override
        public void apply(Trial trial) {
            trial.messages.republish(this);
        }
    }

    /** Deletes a range that ends some serials before the channel's last one. A count of 0 purges up to there. */
    record Delete(Site via, String channel, int spared, int count, boolean notice) implements OnChannel {
        @Override
        public void apply(Trial trial) {
            trial.messages.delete(this);
        }
    }

    /** Changes the message that lies so many before the newest. A second reaction takes the first back. */
    record ChangeMessage(
            Site via, String channel, int ago, Change.Kind kind, String user, boolean poison, boolean byUser)
            implements OnChannel, DuringOutage {
        @Override
        public void apply(Trial trial) {
            trial.changes.change(this);
        }
    }

    /** Changes a room or its participants, with the author's token or as a service in their name. */
    record ChangeRoom(Site via, String channel, String author, boolean byUser, RoomChange change)
            implements OnChannel, DuringOutage {
        @Override
        public void apply(Trial trial) {
            trial.rooms.change(this);
        }
    }

    /** Publishes a message with a user's token, or a reply to the room's newest message. */
    record Say(Site via, String channel, String user, boolean replies, Mentions mentions)
            implements OnChannel, DuringOutage {
        Say(Site via, String channel, String user) {
            this(via, channel, user, false, Mentions.NONE);
        }

        @Override
        public void apply(Trial trial) {
            trial.rooms.say(this);
        }
    }

    /** Runs a step that removes data while a channel's namespace is beyond its quota of stored bytes. */
    record AtQuota(Site via, String channel, Operation removal) implements Operation {
        @Override
        public void apply(Trial trial) throws IOException {
            trial.quotas.run(this, trial);
        }
    }

    /** Erases a user in one namespace, or in all if that is empty, and searches the disks. */
    record EraseUser(Site via, String user, String namespace) implements Operation {
        EraseUser(Site via, String user) {
            this(via, user, "");
        }

        @Override
        public void apply(Trial trial) {
            trial.changes.eraseUser(this);
        }
    }

    /** Attaches a subscriber for the rest of the trial. */
    record Attach(Site via, String channel) implements Passive, DuringOutage {
        @Override
        public void apply(Trial trial) {
            trial.messages.attach(this);
        }
    }

    /** Moves every node's clock ahead. */
    record PassHour() implements Operation {
        @Override
        public void apply(Trial trial) {
            trial.messages.passHour();
        }
    }

    /** Consumes a namespace's groups, and lets an hour pass in which all of its obsolete changes are compacted. */
    record Compact(Site via, String namespace) implements Operation {
        @Override
        public void apply(Trial trial) {
            trial.compaction.compact(this);
        }
    }

    /** Waits for erasure, and searches the disks. */
    record Erase() implements Passive {
        @Override
        public void apply(Trial trial) {
            trial.namespaces.erase();
        }
    }

    /** Creates a namespace, after deleting any of that name. */
    record CreateNamespace(
            String namespace, int shards, Policy policy, boolean homeOnly, boolean changes, boolean participants)
            implements OnNamespace {
        @Override
        public void apply(Trial trial) {
            trial.namespaces.create(this);
        }
    }

    record SetRetention(String namespace, Policy policy) implements OnNamespace {
        @Override
        public void apply(Trial trial) {
            trial.namespaces.setRetention(this);
        }
    }

    /** Adds or removes the replicas outside the home region. */
    record SetResidency(String namespace, boolean homeOnly) implements OnNamespace {
        @Override
        public void apply(Trial trial) {
            trial.namespaces.setResidency(this);
        }
    }

    /** Adds an increment to the backup. */
    record Backup(Site via) implements Passive, DuringOutage {
        @Override
        public void apply(Trial trial) {
            trial.namespaces.backup(this);
        }
    }

    /** Replaces a namespace by a source as it was some increments ago. Later removals are kept only of users. */
    record Restore(String source, String namespace, int shards, int incrementsAgo, boolean keepsRemovals)
            implements OnNamespace {
        @Override
        public void apply(Trial trial) {
            trial.namespaces.restore(this);
        }
    }

    /** Creates a group, after deleting any of that name. */
    record CreateGroup(String group, String namespace, String prefix, GroupModel.Kind kind, boolean fromLatest)
            implements Passive, DuringOutage {
        @Override
        public void apply(Trial trial) {
            trial.groups.create(this);
        }
    }

    record ResetGroup(String group, boolean fromLatest) implements Passive, DuringOutage {
        @Override
        public void apply(Trial trial) {
            trial.groups.reset(this);
        }
    }

    /** Consumes until a group has no lag. With {@code purge}, a channel is purged while a webhook waits for a response. */
    record Consume(Site via, String group, boolean purge) implements Passive {
        @Override
        public void apply(Trial trial) {
            trial.groups.consume(this);
        }
    }

    /** Revokes a new credential while it has a subscription. */
    record Revoke(Site via, AccessSteps.Kind kind) implements Passive {
        @Override
        public void apply(Trial trial) {
            trial.access.revoke(this);
        }
    }

    /** Crashes nodes and starts them again. */
    record Restart(List<Site> sites, boolean afterSnapshot) implements Operation {
        @Override
        public void apply(Trial trial) {
            trial.topology.restart(this);
        }
    }

    /** Moves a voter's replicas to a new node. */
    record ReplaceNode(Site site) implements Operation {
        @Override
        public void apply(Trial trial) throws IOException {
            trial.topology.replace(site);
        }
    }

    /** Crashes a voter, and leaves it down. */
    record BeginOutage(Site site) implements Passive {
        @Override
        public void apply(Trial trial) {
            trial.topology.beginOutage(site);
        }
    }

    /** Loses two voters for good and forces a recovery. During an outage, the survivor is the node that was down. */
    record Recover() implements Operation, DuringOutage {
        @Override
        public void apply(Trial trial) throws IOException {
            trial.topology.recover();
        }
    }
}
