package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.skein.core.testing.VirtualTime;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.JoinResponse;
import dev.skein.proto.replication.v1.NodeAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KnownMembersTest {

    private static final ByteString STORAGE = ByteString.copyFromUtf8("storage");

    private final VirtualTime time = new VirtualTime();
    private final Set<String> linked = new HashSet<>();
    private final KnownMembers members = new KnownMembers(state(5, "old:1").build(), time, linked::contains);

    @Test
    void aNewerStateOfAnotherNodeHoldsUntilTheLocalOneCatchesUp() {
        members.learn(JoinResponse.newBuilder().setState(state(9, "new:1")).build());
        members.applied(state(6, "old:1").build());
        assertEquals("new:1", address());

        members.applied(state(10, "newer:1").build());
        assertEquals("newer:1", address());
    }

    @Test
    void aRecoveredStateWinsOverAHigherVersionThatWasLost() {
        JoinResponse lost =
                JoinResponse.newBuilder().setState(state(9, "lost:1")).build();
        members.learn(lost);

        members.applied(state(7, "old:1").addFenced(LostNodes.fence("eu-a", 1)).build());
        members.learn(lost);

        assertEquals("old:1", address());
    }

    @Test
    void aReportIsIgnoredFromAnotherStorageAndWhileTheLinkIsUp() {
        members.reported(
                at("new:1").setStorageId(ByteString.copyFromUtf8("other")).build());
        linked.add("us-a");
        members.reported(at("new:1").build());

        assertEquals("old:1", address());
    }

    @Test
    void aReportEndsWithTheNextRegistrationOrAfterAMinute() {
        members.reported(at("new:1").build());
        assertEquals("new:1", address());
        time.afterMillis(61_000, members::expire);
        time.step(Long.MAX_VALUE);
        assertEquals("old:1", address());

        members.reported(at("new:1").build());
        members.applied(state(6, "registered:1").build());
        assertEquals("registered:1", address());
    }

    @Test
    void aRelayedReportIsUsedButNotPassedOn() {
        members.learn(JoinResponse.newBuilder()
                .setNode("eu-a")
                .addAddresses(at("new:1"))
                .build());

        assertEquals("new:1", address());
        assertEquals(List.of(), members.reportedAddresses());
    }

    private String address() {
        return members.addressOf("us-a").orElseThrow();
    }

    private static NodeAddress.Builder at(String address) {
        return NodeAddress.newBuilder().setNode("us-a").setStorageId(STORAGE).setPeerAddress(address);
    }

    private static ControlState.Builder state(long version, String address) {
        return ControlState.newBuilder()
                .setVersion(version)
                .addNodes(VoterChoiceTest.node("us-a").toBuilder()
                        .setStorageId(STORAGE)
                        .setPeerAddress(address));
    }
}
