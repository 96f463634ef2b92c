package dev.skein.client.internal.grpc;

import dev.skein.client.admin.AuditPage;
import dev.skein.client.admin.AuditQuery;
import dev.skein.client.admin.AuditRecord;
import dev.skein.proto.admin.v1.ReadAuditRequest;
import dev.skein.proto.admin.v1.ReadAuditResponse;
import java.time.Instant;
import java.util.Optional;

/** Translates queries and pages of the audit log between the client's values and the wire's. */
final class AuditValues {

    private AuditValues() {}

    static ReadAuditRequest request(AuditQuery query) {
        return ReadAuditRequest.newBuilder()
                .setSinceMs(query.since()
                        .map(time -> Math.max(0, time.toEpochMilli()))
                        .orElse(0L))
                .setUntilMs(query.until()
                        .map(time -> Math.max(1, time.toEpochMilli()))
                        .orElse(0L))
                .setActor(query.actor())
                .setAction(query.action())
                .setTarget(query.target())
                .setLimit(query.limit())
                .setPageToken(query.pageToken())
                .build();
    }

    static AuditPage page(AuditQuery query, ReadAuditResponse response) {
        return new AuditPage(
                response.getRecordsList().stream().map(AuditValues::record).toList(),
                Optional.of(response.getNextPageToken())
                        .filter(token -> !token.isEmpty())
                        .map(query::withPageToken),
                response.getUnreachableNodesList(),
                Optional.of(response.getDroppedThroughMs())
                        .filter(millis -> millis > 0)
                        .map(Instant::ofEpochMilli));
    }

    private static AuditRecord record(dev.skein.proto.admin.v1.AuditRecord record) {
        AuditRecord.Outcome outcome = switch (record.getOutcome()) {
            case AUDIT_OUTCOME_SUCCEEDED -> AuditRecord.Outcome.SUCCEEDED;
            case AUDIT_OUTCOME_FAILED -> AuditRecord.Outcome.FAILED;
            case AUDIT_OUTCOME_DENIED -> AuditRecord.Outcome.DENIED;
            default -> AuditRecord.Outcome.UNKNOWN;
        };
        return new AuditRecord(
                record.getId(),
                Instant.ofEpochMilli(record.getTimeMs()),
                record.getNode(),
                record.getActor(),
                record.getAddress(),
                record.getAction(),
                record.getTarget(),
                record.getDetails(),
                outcome,
                record.getResult());
    }
}
