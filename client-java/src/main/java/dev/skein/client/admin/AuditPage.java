package dev.skein.client.admin;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Records of the audit log.
 *
 * @param records newest first
 * @param next the query for the next page; empty on the last one
 * @param unreachableNodes nodes whose newest records may be missing; filled on the first page only
 * @param droppedThrough records up to this time may have been dropped to bound the log
 */
public record AuditPage(
        List<AuditRecord> records,
        Optional<AuditQuery> next,
        List<String> unreachableNodes,
        Optional<Instant> droppedThrough) {

    public AuditPage {
        records = List.copyOf(records);
        unreachableNodes = List.copyOf(unreachableNodes);
    }
}
