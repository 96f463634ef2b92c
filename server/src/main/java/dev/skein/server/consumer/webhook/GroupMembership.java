package dev.skein.server.consumer.webhook;

import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.client.v1.JoinGroup;
import dev.skein.proto.client.v1.Revoked;
import dev.skein.proto.client.v1.Settle;
import dev.skein.proto.client.v1.Settled;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.consumer.DeliveryBatch;
import dev.skein.server.consumer.Worker;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a {@link WebhookWorker} to its group, for one version of the group's definition. */
final class GroupMembership implements WebhookWorker.Membership, Worker.Listener {
    private static final Logger log = LoggerFactory.getLogger(GroupMembership.class);
    private static final JoinGroup JOIN =
            JoinGroup.newBuilder().setWorker("webhook").build();

    private final WebhookHost.Parts parts;
    private final Worker member;
    private final WebhookWorker worker;
    private int unanswered;
    private boolean leaving;
    private boolean ended;

    GroupMembership(WebhookHost.Parts parts, ConsumerGroup group, Endpoint endpoint, WebhookWorker.Shared shared) {
        this.parts = parts;
        member = parts.groups().join(group, JOIN, shared.loop(), this);
        worker = new WebhookWorker(group, endpoint, this, shared);
    }

    ConsumerGroup group() {
        return member.group();
    }

    void start() {
        worker.start();
    }

    void stop() {
        member.withdrawCredit();
        worker.stop();
    }

    /** Whether no request is in progress and the node has left the group. */
    boolean isOver() {
        return leaving && ended;
    }

    @Override
    public void credit(int deliveries) {
        member.credit(deliveries);
    }

    @Override
    public void settle(Settle.Builder settle) {
        Settle request = settle.build();
        if (!request.equals(Settle.getDefaultInstance())) {
            unanswered++;
            member.settle(request);
        }
    }

    @Override
    public List<Long> release(Collection<Long> ids, Duration delay) {
        return member.release(ids, delay);
    }

    @Override
    public void retryWaiting() {
        if (!ended) {
            member.retryWaiting();
        }
    }

    @Override
    public void leave() {
        leaving = true;
        closeIfAnswered();
    }

    @Override
    public void deliveries(DeliveryBatch batch) {
        // After a reset, deliveries may come before the host's next check. They must not get the old generation's ids.
        if (!parts.isCurrent(group())) {
            stop();
        }
        worker.deliver(batch.toProto());
    }

    /** A failure needs no handling: the group delivers those messages again. */
    @Override
    public void settled(Settled settled) {
        unanswered--;
        closeIfAnswered();
    }

    @Override
    public void revoked(Revoked revoked) {
        worker.revoke(revoked.getIdsList());
    }

    @Override
    public void removed(List<Long> ids) {
        worker.remove(ids);
    }

    @Override
    public void ended(Error error) {
        log.debug("webhook {}: the worker was ended: {}", group().getSpec().getName(), error.getText());
        ended = true;
        worker.stop();
    }

    private void closeIfAnswered() {
        if (leaving && unanswered == 0) {
            ended = true;
            member.close();
        }
    }
}
