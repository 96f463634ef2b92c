package dev.skein.server.gateway.session;

import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.edge.v1.HookResult;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.replication.PublishOutcome;
import dev.skein.server.access.Caller;
import dev.skein.server.access.PublishPermit;
import dev.skein.server.access.Writer;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.channel.ChannelRules;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A session's publishes to one channel, in order. One section at a time is under way; what comes meanwhile goes together in the next. Each message has an id of its own:
 * what is sent again while a leader changes neither doubles nor overtakes. Owned by the session's loop.
 */
final class PublishLine {

    /** For what has waited long behind others: else it would be given up while it is being committed. */
    private static final int ATTEMPT_MILLIS_MIN = 1_000;

    private final EdgeParts parts;
    private final SessionParts session;
    private final Publisher publisher;
    private final String channel;
    private final Answered answered;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private boolean turning;
    private boolean closed;

    /** Of those that wait: the first so many are under way. */
    private int underWay;

    /** One of the first so many is at fault; which one, shows when each goes by itself. */
    private int oneByOne;

    /** @param approval the publish hook's result; null if no hook was asked */
    private record Waiting(ClientPublish request, @Nullable HookResult approval, String messageId, long sinceNanos) {

        boolean isEphemeral() {
            return request.ephemeral() || (approval != null && approval.getSkipHistory());
        }

        /** A section is ephemeral as a whole, and ids that the backend chose may repeat. */
        boolean goesAlone() {
            return isEphemeral()
                    || request.isChange()
                    || request.context().getThread() != 0
                    || request.context().getMentionsEverybody()
                    || (approval != null && !approval.getIdempotencyKey().isEmpty());
        }
    }

    /** Hears of each publish's end, in order. */
    interface Answered {
        void answered(ClientPublish request, Reply reply);
    }

    PublishLine(EdgeParts parts, SessionParts session, Publisher publisher, String channel, Answered answered) {
        this.parts = parts;
        this.session = session;
        this.publisher = publisher;
        this.channel = channel;
        this.answered = answered;
    }

    /** @param approval the publish hook's result; null if no hook was asked */
    void add(ClientPublish request, @Nullable HookResult approval) {
        String key = approval == null ? "" : approval.getIdempotencyKey();
        Numbering numbering = request.numbering();
        String ownId = numbering == null ? UUID.randomUUID().toString() : numbering.messageId();
        waiting.add(new Waiting(
                request, approval, key.isEmpty() ? ownId : key, parts.time().nanoTime()));
        next();
    }

    /** Forgets everything unanswered. */
    void close() {
        closed = true;
        waiting.clear();
    }

    boolean isIdle() {
        return waiting.isEmpty();
    }

    /** An answer may come before the question has returned: then the loop that asked goes on, and nothing piles up on the stack. */
    private void next() {
        if (turning) {
            return;
        }
        turning = true;
        try {
            while (!closed && underWay == 0 && !waiting.isEmpty()) {
                if (leftMillis(waiting.element()) <= 0) {
                    // The client has been told by its SDK that it failed, and may have sent it again.
                    refuse(
                            1,
                            Errors.of(
                                    Reason.REASON_DEADLINE,
                                    "publish: timed out behind earlier publishes to this channel; retry"));
                } else {
                    submit(oneByOne > 0 ? 1 : batchSize());
                }
            }
        } finally {
            turning = false;
        }
    }

    private int batchSize() {
        int count = 0;
        for (Waiting each : waiting) {
            if (each.goesAlone()) {
                break;
            }
            count++;
        }
        return Math.max(1, count);
    }

    private int leftMillis(Waiting one) {
        long waitedNanos = parts.time().nanoTime() - one.sinceNanos;
        return EdgeLimits.PUBLISH_TIMEOUT_MILLIS - (int) TimeUnit.NANOSECONDS.toMillis(waitedNanos);
    }

    private void submit(int count) {
        List<Waiting> together = List.copyOf(waiting).subList(0, count);
        dev.skein.proto.edge.v1.Error unruly = unruly(together);
        if (unruly != null) {
            refuse(count, unruly, true);
            return;
        }
        SectionView section = section(together);
        Caller caller = session.credential().caller();
        // A channel has a hook for all of a section's messages or for none.
        PublishPermit permit = together.get(0).approval == null
                ? PublishPermit.check(caller, section)
                : PublishPermit.afterHook(caller, section, channel);
        if (caller == null) {
            String user = session.credential().user();
            permit = permit.withWriter(
                    Writer.unverified(user.isEmpty() ? session.client().id() : user));
        }
        underWay = count;
        publisher.publish(permit, Math.max(ATTEMPT_MILLIS_MIN, leftMillis(together.get(0))), outcome -> {
            underWay = 0;
            published(count, outcome);
            next();
        });
    }

    private dev.skein.proto.edge.v1.@Nullable Error unruly(List<Waiting> together) {
        ChannelRules rules = ChannelRules.of(parts.shards(), channel);
        for (Waiting each : together) {
            dev.skein.proto.edge.v1.Error unruly = rules.publish(
                    session.credential().caller(),
                    () -> each.approval != null
                            || session.client().subscriptions().follows(channel),
                    each.request.data(),
                    each.request.change());
            if (unruly != null) {
                return unruly;
            }
        }
        return null;
    }

    private SectionView section(List<Waiting> together) {
        ChannelMessages.Builder messages = ChannelMessages.newBuilder().setChannel(PrivateChannels.normalize(channel));
        for (Waiting each : together) {
            boolean needsId = each.request.numbering() != null
                    || !(each.isEphemeral() || ChangeKinds.isMarker(each.request.change()));
            String messageId = needsId ? each.messageId : "";
            MessageBody body = Publications.withContext(
                    Publications.body(each.request.data(), session.client().info(channel), messageId),
                    each.request.context());
            messages.addMessages(
                    each.approval == null
                            ? body
                            : Publications.withTags(
                                    body.toBuilder()
                                            .setKey(each.approval.getKey())
                                            .build(),
                                    each.approval.getTagsMap()));
        }
        Section.Builder section = Section.newBuilder()
                .addChannels(messages)
                .setEphemeral(together.get(0).isEphemeral());
        Numbering numbering = together.get(0).request.numbering();
        if (numbering != null) {
            numbering.applyTo(section);
        }
        return SectionView.of(section);
    }

    private void published(int count, PublishOutcome outcome) {
        if (outcome instanceof PublishOutcome.Refused refused) {
            refuse(count, refused.error());
        } else {
            Iterator<Receipt> receipts =
                    ((PublishOutcome.Accepted) outcome).receipts().iterator();
            answer(count, request -> request.reply(receipts.next()));
        }
    }

    private void refuse(int count, Error error) {
        boolean definite = Errors.retryClass(error.getReason()) != RetryClass.RETRY_CLASS_UNKNOWN_OUTCOME;
        refuse(count, Refusal.of(error), definite);
    }

    /** @param definite none of them has taken effect: if they are several, one may be at fault, and they go again, each by itself */
    private void refuse(int count, dev.skein.proto.edge.v1.Error error, boolean definite) {
        if (definite && count > 1) {
            oneByOne = count;
        } else {
            answer(
                    count,
                    request -> Reply.newBuilder()
                            .setId(request.commandId())
                            .setError(error)
                            .build());
        }
    }

    private void answer(int count, Function<ClientPublish, Reply> reply) {
        for (int i = 0; i < count && !closed; i++) {
            oneByOne = Math.max(0, oneByOne - 1);
            Waiting one = waiting.remove();
            answered.answered(one.request, reply.apply(one.request));
        }
    }
}
