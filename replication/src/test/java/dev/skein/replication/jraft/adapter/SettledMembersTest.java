package dev.skein.replication.jraft.adapter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.conf.Configuration;
import dev.skein.replication.group.ShardLog.Settled;
import dev.skein.replication.jraft.Members;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SettledMembersTest {

    private static final List<String> NAMES = List.of("eu-a:1", "us-a:1");
    private static final Configuration MEMBERS = new Configuration(Members.peers(NAMES));

    private final SettledMembers settled = new SettledMembers();

    /** The second entry of a change is appended when the first is applied. */
    @Test
    void countOnceBothEntriesOfAChangeAreApplied() {
        settled.see(MEMBERS, 3, 10, 8);
        settled.see(MEMBERS, 3, 12, 10);
        assertEquals(Optional.empty(), settled.get());
        settled.see(MEMBERS, 3, 14, 11);
        assertEquals(Optional.empty(), settled.get());
        settled.see(MEMBERS, 3, 15, 12);
        assertEquals(Optional.of(new Settled(NAMES, 3, 12)), settled.get());
    }

    @Test
    void stayWhereTheyWereSettledWhileTheLogGoesOn() {
        settle(3);
        assertTrue(settled.isKnown(MEMBERS, 3));
        settled.see(MEMBERS, 3, 99, 99);
        assertEquals(Optional.of(new Settled(NAMES, 3, 10)), settled.get());
    }

    @Test
    void areUncertainAgainWhenTheyChangeOrAnotherTermBegins() {
        settle(3);
        settled.see(new Configuration(Members.peers(List.of("us-a:1"))), 3, 11, 10);
        assertEquals(Optional.empty(), settled.get());

        settle(3);
        settled.see(MEMBERS, 4, 11, 10);
        assertEquals(Optional.empty(), settled.get());

        settle(4);
        settled.none();
        assertEquals(Optional.empty(), settled.get());
    }

    private void settle(long term) {
        settled.none();
        settled.see(MEMBERS, term, 10, 10);
        settled.see(MEMBERS, term, 10, 10);
        assertEquals(Optional.of(new Settled(NAMES, term, 10)), settled.get());
    }
}
