package dev.skein.local.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.Receipt;
import dev.skein.local.check.Quiet.NodeInTheEnd;
import dev.skein.local.history.Client;
import dev.skein.local.history.History;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Recovery, isolation, quiet and damage: each accepts a good run and reports a bad one. */
class TroubleCheckersTest {

    private static final long MILLI = 1_000_000;
    private static final Recovers.Bounds BOUNDS = new Recovers.Bounds(1_000, 2_000);
    private static final Quiet.Bounds LEFT = new Quiet.Bounds(10, 100, 100, 500);

    private final History history = new History();
    private final int probe = history.addClient(new Client("probe", "us"));
    private final int channel = history.channel("default:room");

    @Test
    void acceptsAShortStandstillAndAQuickRecovery() {
        probes(0, 5_000, 100);
        probes(6_500, 20_000, 100);

        Recovers recovers = Recovers.of(history, List.of(trouble(4_000, 8_000, true)));

        assertTrue(recovers.check(BOUNDS).isKept(), () -> recovers.check(BOUNDS).toString());
        assertEquals(1_500, recovers.longestMillis(trouble(4_000, 8_000, true)));
    }

    @Test
    void findsAStandstillThatIsTooLong() {
        probes(0, 5_000, 100);
        probes(7_500, 20_000, 100);

        assertEquals("BROKEN", recovery(trouble(4_000, 8_000, true)));
        assertEquals("kept", recovery(trouble(4_000, 8_000, false)));
    }

    @Test
    void aTroubleDoesNotAnswerForAStandstillBeforeIt() {
        probes(0, 1_000, 100);
        probes(5_000, 20_000, 100);

        assertEquals("kept", recovery(trouble(4_000, 8_000, true)));
        assertEquals("BROKEN", recovery(trouble(2_500, 8_000, true)));
    }

    @Test
    void findsARecoveryThatTakesTooLong() {
        probes(0, 5_000, 100);
        probes(9_500, 20_000, 100);

        assertEquals("BROKEN", recovery(trouble(4_000, 8_000, false)));
    }

    @Test
    void aTroubleRightAfterAnotherOneIsNoPartOfItsRecovery() {
        probes(0, 5_000, 100);
        probes(12_300, 20_000, 100);
        List<Trouble> troubles = List.of(trouble(4_000, 8_000, false), trouble(8_500, 12_000, false));

        assertEquals("kept", Recovers.of(history, troubles).check(BOUNDS).word());
    }

    @Test
    void aRecoveryThatTakesManyTroublesIsFound() {
        probes(0, 5_000, 100);
        probes(16_300, 20_000, 100);
        List<Trouble> troubles =
                List.of(trouble(4_000, 8_000, false), trouble(8_500, 12_000, false), trouble(12_500, 16_000, false));

        assertEquals("BROKEN", Recovers.of(history, troubles).check(BOUNDS).word());
    }

    @Test
    void findsAChannelThatNeverComesBack() {
        probes(0, 5_000, 100);

        assertEquals("BROKEN", recovery(trouble(4_000, 8_000, false)));
    }

    @Test
    void findsAChannelThatNeverHadAReceipt() {
        probes(0, 20_000, 100);
        history.invoked(probe, history.channel("default:mute"), 0);

        assertEquals("BROKEN", recovery(trouble(4_000, 8_000, false)));
    }

    @Test
    void acceptsSlowClientsThatNobodyFeels() {
        probes(0, 20_000, 100);

        assertEquals("kept", isolation("SLOW_CONSUMER"));
    }

    @Test
    void findsASlowClientThatIsNotToldWhy() {
        probes(0, 20_000, 100);

        assertEquals("BROKEN", isolation("still attached"));
    }

    @Test
    void findsSlowClientsThatOthersFeel() {
        probes(0, 10_000, 100);
        for (long at = 11_000; at < 20_000; at += 100) {
            answered(at, 900);
        }

        assertEquals("BROKEN", isolation("SLOW_CONSUMER"));
    }

    @Test
    void acceptsACalmEnd() {
        assertTrue(Quiet.check(8, List.of(), List.of(node(5, 50, 50, "")), LEFT).isKept());
    }

    @Test
    void findsWhatIsLeftOver() {
        assertEquals(1, Quiet.check(8, List.of("no leader"), List.of(), LEFT).violations());
        assertEquals(
                1,
                Quiet.check(8, List.of(), List.of(node(11, 50, 50, "")), LEFT).violations());
        assertEquals(
                1,
                Quiet.check(8, List.of(), List.of(node(5, 101, 50, "")), LEFT).violations());
        assertEquals(
                1,
                Quiet.check(8, List.of(), List.of(node(5, 50, 101, "")), LEFT).violations());
        assertEquals(
                1,
                Quiet.check(8, List.of(), List.of(node(5, 50, 50, "quarantined")), LEFT)
                        .violations());
        NodeInTheEnd large = new NodeInTheEnd("us-a", 5, 50, 50, 501, "");
        assertEquals(1, Quiet.check(8, List.of(), List.of(large), LEFT).violations());
    }

    @Test
    void acceptsMembersThatAllRegionsKnow() {
        assertTrue(members(Set.of("ann", "bob"), Set.of("bob", "ann")).isKept());
    }

    @Test
    void findsGhostsAndMembersThatSomeRegionDoesNotKnow() {
        assertEquals(1, members(Set.of("ann"), Set.of("ann", "ghost")).violations());
        assertEquals(1, members(Set.of("ann", "bob"), Set.of("ann")).violations());
        assertEquals(2, members(Set.of("ann 2"), Set.of("ann 1")).violations());
    }

    private static Verdict members(Set<String> there, Set<String> known) {
        return MembersKnown.check(new MembersKnown.Roll(there, Map.of("us", there, "eu", known)));
    }

    @Test
    void acceptsADamageThatIsRefused() {
        assertEquals("kept", damage(true, Optional.of("00000001.log: bad checksum")));
        assertEquals("kept", damage(false, Optional.empty()));
    }

    @Test
    void findsADamageThatIsTaken() {
        assertEquals("BROKEN", damage(true, Optional.empty()));
        assertEquals("BROKEN", damage(true, Optional.of(" ")));
    }

    private String recovery(Trouble trouble) {
        return Recovers.of(history, List.of(trouble)).check(BOUNDS).word();
    }

    private String isolation(String reason) {
        return Isolated.check(history, List.of(reason), List.of(trouble(10_000, 20_000, true)), 100)
                .word();
    }

    private static String damage(boolean mustRefuse, Optional<String> refusal) {
        return DamageRefused.check(List.of(new Damage("flip-log", "us-a", "a bit", mustRefuse, refusal)))
                .word();
    }

    private static NodeInTheEnd node(int sessions, int threads, int files, String refused) {
        return new NodeInTheEnd("us-a", sessions, threads, files, 400, refused);
    }

    private static Trouble trouble(long beginMillis, long healedMillis, boolean survivable) {
        return new Trouble("a round", beginMillis * MILLI, healedMillis * MILLI, survivable);
    }

    private void probes(long fromMillis, long toMillis, long everyMillis) {
        for (long at = fromMillis; at <= toMillis; at += everyMillis) {
            answered(at, 10);
        }
    }

    /** Answered at the moment, after so long. */
    private void answered(long atMillis, long afterMillis) {
        int id = history.invoked(probe, channel, (atMillis - afterMillis) * MILLI);
        history.acknowledged(id, new Receipt(1, id + 1, id + 1, Instant.EPOCH, false), atMillis * MILLI);
    }
}
