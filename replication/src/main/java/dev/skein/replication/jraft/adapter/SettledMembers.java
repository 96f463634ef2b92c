package dev.skein.replication.jraft.adapter;

import com.alipay.sofa.jraft.conf.Configuration;
import dev.skein.replication.group.ShardLog.Settled;
import dev.skein.replication.jraft.Members;
import java.util.Optional;

/**
 * Finds out when the members that a leader sees are committed. JRaft shows a configuration from the moment it is appended, and a change that a leader takes over from its
 * predecessor comes in two entries, the second appended when the first is applied. So the members count once everything has been applied that the log had when they were first seen,
 * and then all that it had at that moment. One thread at a time; the answer may be read anywhere.
 */
final class SettledMembers {

    private static final int ENTRIES = 2;

    private Configuration seen = new Configuration();
    private long seenTerm;
    private long lastIndex;
    private int applied;
    private volatile Optional<Settled> settled = Optional.empty();

    /** The members once they are certain. */
    Optional<Settled> get() {
        return settled;
    }

    /** Whether nothing new can be said of these members. */
    boolean isKnown(Configuration members, long term) {
        return applied == ENTRIES && term == seenTerm && members.equals(seen);
    }

    /** This replica doesn't lead, or its members are to change. */
    void none() {
        seen = new Configuration();
        applied = 0;
        settled = Optional.empty();
    }

    /**
     * The members are as wanted.
     *
     * @param term in which this replica leads, read before and after the rest
     * @param last the log's last entry, read after the members
     * @param appliedIndex the last entry applied, in this term
     */
    void see(Configuration members, long term, long last, long appliedIndex) {
        if (!members.equals(seen) || term != seenTerm) {
            none();
            seen = members;
            seenTerm = term;
            lastIndex = last;
        }
        if (applied < ENTRIES && appliedIndex >= lastIndex) {
            applied++;
            if (applied == ENTRIES) {
                settled = Optional.of(new Settled(Members.texts(members), term, lastIndex));
            }
            lastIndex = last;
        }
    }
}
