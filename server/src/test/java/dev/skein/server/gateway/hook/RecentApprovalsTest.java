package dev.skein.server.gateway.hook;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class RecentApprovalsTest {

    @Test
    void anApprovalThatWasInFlightDoesNotUndoARemoval() {
        RecentApprovals approvals = new RecentApprovals();
        long asked = approvals.removals();
        approvals.remove("eve", "default:room");
        approvals.add("eve", "room", 10, asked);
        assertFalse(approvals.has("eve", "room", 1));

        approvals.add("eve", "room", 10, approvals.removals());
        assertTrue(approvals.has("eve", "room", 1));
        assertFalse(approvals.has("eve", "room", 10));
    }
}
