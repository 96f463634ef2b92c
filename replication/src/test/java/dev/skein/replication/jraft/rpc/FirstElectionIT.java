package dev.skein.replication.jraft.rpc;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class FirstElectionIT {

    /** An election timeout that no test lasts. */
    private static final int QUIET = 60_000;

    @Test
    void onlyAReplicaThatHasSeenNoTermStandsAtOnce() throws Exception {
        try (LinkedNodes nodes =
                LinkedNodes.three().connected().group("old", QUIET, 600).group("new", QUIET, 600)) {
            LinkedNodes.Member first = nodes.member(0);
            LinkedNodes.Member second = nodes.member(1);
            first.links.standFirst(first.replica("old"));
            assertEquals(first, nodes.leader("old"));
            LinkedNodes.propose(first.replica("old"), "one");
            eventually("applied", () -> second.machine("old").applied.size() == 1);

            second.links.standFirst(second.replica("old"));
            second.links.standFirst(second.replica("new"));

            assertEquals(second, nodes.leader("new"));
            LinkedNodes.propose(first.replica("old"), "two");
            eventually("still followed", () -> second.machine("old").applied.size() == 2);
            assertEquals(first, nodes.leader("old"));
        }
    }
}
