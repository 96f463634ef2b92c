package dev.skein.replication.jraft.patch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.ByteString;
import dev.skein.core.Limits;
import org.junit.jupiter.api.Test;

class LackingEntriesTest {

    private static final LogId INSTALLED = new LogId(100, 7);

    @Test
    void entriesOfTheSnapshotAreLeftOut() {
        AppendEntriesRequest lacking = LackingEntries.of(request(97, "a", "bb", "ccc", "dddd", "eeeee"), INSTALLED);
        assertEquals(100, lacking.getPrevLogIndex());
        assertEquals(7, lacking.getPrevLogTerm());
        assertEquals(2, lacking.getEntriesCount());
        assertEquals(4, lacking.getEntries(0).getDataLen());
        assertEquals("ddddeeeee", lacking.getData().toStringUtf8());
    }

    @Test
    void ofEntriesThatTheSnapshotHoldsNoneIsLeft() {
        AppendEntriesRequest lacking = LackingEntries.of(request(90, "a", "bb"), INSTALLED);
        assertEquals(100, lacking.getPrevLogIndex());
        assertEquals(0, lacking.getEntriesCount());
        assertEquals(0, lacking.getData().size());
    }

    @Test
    void aQuestionWhetherTheLogsAgreeBelowIsOneForTheSnapshotsEnd() {
        assertEquals(100, LackingEntries.of(request(42), INSTALLED).getPrevLogIndex());
    }

    @Test
    void whatBeginsBehindTheSnapshotOrSaysNothingOfTheLogStaysAsItIs() {
        for (AppendEntriesRequest request : new AppendEntriesRequest[] {request(100, "a"), request(120), request(0)}) {
            assertSame(request, LackingEntries.of(request, INSTALLED));
        }
        AppendEntriesRequest request = request(3, "a");
        assertSame(request, LackingEntries.of(request, new LogId(0, 0)));
    }

    @Test
    void aTailThatNobodyCommittedIsGoneBackThroughInOneStep() {
        assertEquals(900, LackingEntries.refusal(refusal(950), 930, 900).getLastLogIndex());
        assertEquals(
                930 - Limits.ENTRIES_IN_FLIGHT_MAX,
                LackingEntries.refusal(refusal(950), 930, 0).getLastLogIndex());
    }

    @Test
    void aLogThatIsOnlyTooShortEndsWhereItEnds() {
        assertEquals(950, LackingEntries.refusal(refusal(950), 1000, 900).getLastLogIndex());
        assertEquals(
                5, LackingEntries.refusal(refusal(5), 3, 0).getLastLogIndex(), "there is nothing before the first");
    }

    private static AppendEntriesResponse refusal(long last) {
        return AppendEntriesResponse.newBuilder()
                .setTerm(9)
                .setSuccess(false)
                .setLastLogIndex(last)
                .build();
    }

    private static AppendEntriesRequest request(long previous, String... entries) {
        AppendEntriesRequest.Builder request = AppendEntriesRequest.newBuilder()
                .setGroupId("chat--0")
                .setServerId("us-b:1:1")
                .setPeerId("us-a:1:1")
                .setTerm(9)
                .setPrevLogIndex(previous)
                .setPrevLogTerm(6)
                .setCommittedIndex(100);
        for (String entry : entries) {
            request.addEntries(EntryMeta.newBuilder()
                    .setTerm(7)
                    .setType(EntryType.ENTRY_TYPE_DATA)
                    .setDataLen(entry.length()));
        }
        return request.setData(ByteString.copyFromUtf8(String.join("", entries)))
                .build();
    }
}
