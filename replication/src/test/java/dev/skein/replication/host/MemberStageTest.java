package dev.skein.replication.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A stage is written as its voters, a slash and its learners. A member without an incarnation has 1. */
class MemberStageTest {

    @Test
    void aNewVoterLearnsUntilItIsComplete() {
        assertEquals(stage("a b c / d"), next("a b c /", "a b d /", "", ""));
        assertEquals(stage("a b c / d"), next("a b c / d", "a b d /", "", ""));
        assertEquals(stage("a b d /"), next("a b c / d", "a b d /", "", "d"));
    }

    @Test
    void allVotersChangeTogether() {
        assertEquals(stage("a b c / d e f"), next("a b c / d e f", "d e f /", "", "d e"));
        assertEquals(stage("d e f /"), next("a b c / d e f", "d e f /", "", "d e f"));
    }

    @Test
    void theReplacementOfAnUnreachableOrWipedVoterDoesNotWaitForOlderMessages() {
        assertEquals(stage("a b d /"), next("a b c /", "a b d /", "c", ""));
        assertEquals(stage("a b c:7 /"), next("a b c /", "a b c:7 /", "", ""));
        assertEquals(stage("a b:7 c / d"), next("a b c / d", "a b:7 d /", "", ""));
    }

    @Test
    void aDeadTargetChangesNoVoterAndIsDroppedForAnother() {
        assertEquals(stage("a b c / d"), next("a b c / d", "a b d /", "d", ""));
        assertEquals(stage("a b c / e"), next("a b c / d", "a b e /", "d", ""));
    }

    @Test
    void aLearnerStaysUntilItsReplacementIsComplete() {
        assertEquals(stage("a b c / m l"), next("a b c / l", "a b c / m", "", ""));
        assertEquals(stage("a b c / m"), next("a b c / l m", "a b c / m", "", "m"));
    }

    @Test
    void anUnreachableLearnerDoesNotKeepAnotherFromLeaving() {
        assertEquals(stage("a b c / k m"), next("a b c / k l m", "a b c / k m", "k", "m"));
    }

    private static MemberStage next(String present, String wanted, String down, String complete) {
        return stage(present)
                .towards(stage(wanted), node -> !members(down).contains(node + ":1"), members(complete)::contains);
    }

    private static MemberStage stage(String text) {
        String[] parts = text.split("/", -1);
        return new MemberStage(members(parts[0]), members(parts[1]));
    }

    private static List<String> members(String text) {
        return Arrays.stream(text.trim().split(" +"))
                .filter(member -> !member.isEmpty())
                .map(member -> member.contains(":") ? member : member + ":1")
                .toList();
    }
}
