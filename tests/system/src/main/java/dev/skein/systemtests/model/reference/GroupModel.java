package dev.skein.systemtests.model.reference;

import java.util.HashSet;
import java.util.Set;

/**
 * A consumer group. It owes its consumers every readable message of its channels that is not done.
 *
 * @param prefix of its channels' names, without the namespace
 * @param done messages that were acknowledged or dead-lettered, or that precede the group's start
 */
public record GroupModel(String namespace, String prefix, Kind kind, Set<Item> done) {

    /** How a group is consumed. */
    public enum Kind {
        ORDERED,
        UNORDERED,
        WEBHOOK
    }

    GroupModel copyInto(String target) {
        return new GroupModel(target, prefix, kind, new HashSet<>(done));
    }
}
