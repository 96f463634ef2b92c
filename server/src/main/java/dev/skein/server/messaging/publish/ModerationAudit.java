package dev.skein.server.messaging.publish;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.skein.core.ChannelName;
import dev.skein.core.TimeSource;
import dev.skein.core.text.Printable;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.server.access.PublishPermit;
import dev.skein.server.audit.Audit;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a moderator's edits, appends and deletions to the audit log, from every front end. The change does not wait
 * for its record, because later publishes would overtake it. Thread-safe.
 */
public final class ModerationAudit {

    /**
     * Records per credential, node and hour, so that the moderator of one room cannot push all other records out of the
     * audit log. Reached: the change goes only to the node's log, unless it is refused or a retry.
     */
    public static final int RECORDS_PER_HOUR_MAX = 1_000;

    private static final int ACTORS_MAX = 10_000;
    private static final Logger log = LoggerFactory.getLogger("skein.audit");

    private record ActorHour(String actor, long hour) {}

    private final Audit audit;
    private final TimeSource time;
    private final Cache<ActorHour, Long> counts =
            CacheBuilder.newBuilder().maximumSize(ACTORS_MAX).build();

    public ModerationAudit(Audit audit, TimeSource time) {
        this.audit = audit;
        this.time = time;
    }

    /** Starts the record if a valid section is a moderator's change. Returns a reply that also records the outcome. */
    Consumer<PublishOutcome> begin(PublishPermit permit, SectionView section, Consumer<PublishOutcome> reply) {
        if (section.messages() != 1 || !MessageFields.hasChange(section, 0)) {
            return reply;
        }
        MessageBody body = MessageFields.decode(section.message(0));
        if (!body.getChange().getModerator()) {
            return reply;
        }
        String actor = permit.actor();
        Audit.Action action = action(permit, section.channel(0), body);
        ActorHour now = new ActorHour(actor, TimeUnit.NANOSECONDS.toHours(time.nanoTime()));
        if (counts.asMap().merge(now, 1L, Long::sum) > RECORDS_PER_HOUR_MAX) {
            return reply.andThen(outcome -> {
                if (mayBeNew(outcome)) {
                    log.info(
                            "{} {} [{}] by {}: over the audit log's limit",
                            action.name(),
                            action.target(),
                            action.details(),
                            actor);
                }
            });
        }
        CompletableFuture<Receipt> result = new CompletableFuture<>();
        audit.record(action, () -> result);
        return reply.andThen(outcome -> {
            if (outcome instanceof PublishOutcome.Accepted accepted) {
                result.complete(accepted.receipts().get(0));
            } else if (outcome instanceof PublishOutcome.Refused refused) {
                result.completeExceptionally(new ReplicationException(refused.error()));
            }
        });
    }

    private static boolean mayBeNew(PublishOutcome outcome) {
        if (outcome instanceof PublishOutcome.Refused refused) {
            return Errors.retryClass(refused.error().getReason()) == RetryClass.RETRY_CLASS_UNKNOWN_OUTCOME;
        }
        return outcome instanceof PublishOutcome.Accepted accepted
                && !accepted.receipts().get(0).getDuplicate();
    }

    private static Audit.Action action(PublishPermit permit, String channel, MessageBody body) {
        Change change = body.getChange();
        String user = Authors.user(body);
        return new Audit.Action(
                permit.actor(),
                permit.address(),
                "message." + ChangeKinds.word(change.getKind()),
                channel,
                "serial=" + change.getTarget() + (user.isEmpty() ? "" : " user=" + Printable.escape(user)),
                ChannelName.parse(channel).namespace());
    }
}
