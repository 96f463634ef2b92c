package dev.skein.replication.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.proto.replication.v1.ForcedGroup;
import dev.skein.proto.replication.v1.StoredReplica;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupSurveyTest {

    private static final List<String> VOTERS = List.of("a:1", "b:1", "c:1");

    /** @param ends pairs of index and term: the committed entry, then the last entry of each later term */
    private static StoredReplica.Builder replica(String member, long... ends) {
        StoredReplica.Builder replica = StoredReplica.newBuilder()
                .setMember(member)
                .setTerm(ends[ends.length - 1])
                .addAllVoters(VOTERS);
        for (int i = 0; i < ends.length; i += 2) {
            replica.addEndsBuilder().setIndex(ends[i]).setTerm(ends[i + 1]);
        }
        return replica;
    }

    private static GroupSurvey survey(StoredReplica.Builder... replicas) {
        return new GroupSurvey(
                "chat--0", Stream.of(replicas).map(StoredReplica.Builder::build).toList());
    }

    private static String best(GroupSurvey survey) {
        return survey.best().orElseThrow().getMember();
    }

    @Test
    void aLearnerWithMoreEntriesIsBetterThanAVoter() {
        GroupSurvey survey = survey(replica("a:1", 7, 2), replica("l:1", 5, 2, 9, 2));

        assertEquals("l:1", best(survey));
        assertEquals(7, survey.committedIndex());
        assertEquals(2, survey.report("").getUnconfirmedEntries());
    }

    @Test
    void aLaterTermIsBetterThanALongerLog() {
        assertEquals("b:1", best(survey(replica("a:1", 5, 2, 20, 2), replica("b:1", 5, 2, 6, 3))));
    }

    @Test
    void aLogThatConflictsWithACommittedEntryIsNeverTheSource() {
        assertEquals("a:1", best(survey(replica("a:1", 6, 2), replica("b:1", 5, 1, 6, 3))));
    }

    @Test
    void ofEqualLogsTheCompleteOneIsBetter() {
        assertEquals("l:1", best(survey(replica("a:1", 6, 2).setEntriesMissing(3), replica("l:1", 6, 2))));
    }

    @Test
    void aQuorumNeedsTheSameStoragesInBothHalvesOfAJointConfiguration() {
        StoredReplica.Builder stable = replica("a:1", 6, 2);
        StoredReplica.Builder joint = stable.clone().addAllOldVoters(List.of("a:1", "x:1", "y:1"));

        assertTrue(survey(stable).hasQuorum(Set.of("a:1", "b:1"), List.of()));
        assertFalse(survey(stable).hasQuorum(Set.of("a:1", "b:9"), List.of()));
        assertFalse(survey(joint).hasQuorum(Set.of("a:1", "b:1"), List.of()));
        assertFalse(survey(stable, replica("b:1", 1, 1).setAbstains(true)).hasQuorum(Set.of("a:1", "b:1"), List.of()));
    }

    @Test
    void aShardWithoutASurvivorStartsEmptyUnlessItHasYetToBegin() {
        GroupSurvey survey = survey(replica("l:1", 0, 4).setDeleted(true));

        assertTrue(survey.hasQuorum(Set.of("a:1", "b:1"), VOTERS));
        assertFalse(survey.hasQuorum(Set.of("l:1"), VOTERS));
        ForcedGroup forced = survey.force(survey.committedIndex(), ByteString.EMPTY, "l:1");
        assertEquals("l:1", forced.getSource());
        assertEquals(0, forced.getKeptIndex());
        assertEquals(4 + GroupSurvey.TERM_JUMP, forced.getTerm());
    }
}
