package dev.skein.server.grpc;

import static dev.skein.proto.admin.v1.Permission.PERMISSION_HISTORY;
import static dev.skein.proto.admin.v1.Permission.PERMISSION_PUBLISH;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.PublishOutcome;
import dev.skein.server.access.ChangeRights;
import dev.skein.server.access.ChannelHooks;
import dev.skein.server.access.ChannelRights;
import dev.skein.server.access.PublishPermit;
import dev.skein.server.messaging.publish.PublishCheck;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.server.runtime.TraceParents;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.rpc.DecodedSize;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Publishes a user's sections in order, each after the publish hook has approved all its messages, or the subscribe hook
 * a read marker. One refusal refuses the section; the Java client then sends its messages singly. Owned by one loop.
 */
final class UserPublisher {
    private final Publisher.Parts parts;
    private final Publisher publisher;
    private final ChannelRights rights;
    private final ChannelHooks.Client hooks;
    private final Consumer<Error> disconnect;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private long waitingBytes;

    private record Question(String channel, MessageBody.Builder message) {}

    /** Call it before the user's permission to publish is checked. */
    UserPublisher(Publisher.Parts parts, Loop loop, ChannelRights rights, Consumer<Error> disconnect) {
        this.parts = parts;
        // Approved messages name their publisher in a reserved header. The user's own are checked before that.
        this.publisher = new Publisher(parts.ofGateway(), loop);
        this.rights = rights;
        this.hooks = rights.askHooks(loop);
        this.disconnect = disconnect;
    }

    /** As {@link Publisher#publish(PublishPermit, int, Consumer)}. */
    void publish(PublishPermit permit, int timeoutMs, Consumer<PublishOutcome> reply) {
        SectionView section = permit.section();
        Error wrong = parts.check().refusal(permit);
        if (wrong != null) {
            refuse(wrong, reply);
        } else if (waiting.isEmpty()
                && IntStream.range(0, section.parts())
                        .mapToObj(section::channel)
                        .noneMatch(channel -> rights.needsHook(PERMISSION_PUBLISH, channel)
                                || rights.needsHook(PERMISSION_HISTORY, channel))) {
            publisher.publish(permit, timeoutMs, reply);
        } else {
            try {
                enqueue(new Waiting(permit, timeoutMs, reply));
            } catch (InvalidProtocolBufferException malformed) {
                refuse(invalid("malformed", "a serialised Section"), reply);
            }
        }
    }

    void close() {
        hooks.close();
        publisher.close();
        while (!waiting.isEmpty()) {
            dequeue();
        }
    }

    private void enqueue(Waiting publish) {
        String namespace =
                ChannelName.parse(publish.permit.section().channel(0)).namespace();
        Error flooding =
                parts.limits().flooding(namespace, publish.permit.writer().share());
        if (flooding != null) {
            refuse(flooding, publish.reply);
        } else if (publish.hidesFromHook()) {
            refuse(
                    invalid(
                            "a header, key, TTL or ephemeral",
                            "only payloads and ids, because the publish hook sees nothing else"),
                    publish.reply);
        } else if (waiting.size() >= Limits.PUBLISHES_IN_FLIGHT_MAX
                || waitingBytes + publish.bytes > Limits.PUBLISH_BYTES_IN_FLIGHT_MAX) {
            refuse(
                    Errors.overloaded("too many publishes wait for the publish hook; retry after a pause"),
                    publish.reply);
        } else {
            hold(publish);
        }
    }

    private void hold(Waiting publish) {
        Error refusal = parts.shares().hold(publish.permit.writer().share(), publish.bytes);
        if (refusal != null) {
            refuse(refusal, publish.reply);
            return;
        }
        waitingBytes += publish.bytes;
        waiting.add(publish);
        if (waiting.size() == 1) {
            next();
        }
    }

    private void next() {
        while (!waiting.isEmpty()) {
            Waiting first = waiting.element();
            Question question = first.questions.poll();
            if (first.millisLeft() <= 0) {
                refuse(first.timedOut(), dequeue().reply);
            } else if (question == null) {
                submit(dequeue());
            } else if (ChangeKinds.isMarker(question.message().getChange())) {
                hooks.read(List.of(question.channel()), false, this::next, this::denied);
                return;
            } else {
                if (question.message().hasChange()) {
                    question.message()
                            .setChange(parts.check()
                                    .asStored(
                                            question.channel(),
                                            question.message().getChange()));
                }
                hooks.publish(
                        question.channel(),
                        question.message().build(),
                        approval -> approved(first, question, approval),
                        this::denied);
                return;
            }
        }
    }

    private void approved(Waiting publish, Question question, ChannelHooks.Approval approval) {
        question.message().clear().mergeFrom(approval.message());
        publish.approvals++;
        publish.ephemeral += approval.ephemeral() ? 1 : 0;
        publish.approvedBytes += approval.message().getSerializedSize();
        if (publish.approvedBytes > Limits.PUBLISH_BYTES_MAX) {
            refuse(invalid("too large after the publish hook", "fewer messages"), dequeue().reply);
        }
        next();
    }

    private void denied(ChannelHooks.Denial denial) {
        refuse(denial.error(), dequeue().reply);
        if (denial.disconnect()) {
            disconnect.accept(denial.error());
        }
        next();
    }

    private Waiting dequeue() {
        Waiting first = waiting.remove();
        waitingBytes -= first.bytes;
        parts.shares().giveBack(first.permit.writer().share(), first.bytes);
        return first;
    }

    private void submit(Waiting publish) {
        SectionView section = publish.approved();
        Error denied = publish.ephemeral == 0 || publish.ephemeral == section.messages()
                ? null
                : invalid("skip_history for some messages", "for all or none; publish them singly");
        // The credential may have been revoked or replaced while the hook decided.
        for (int part = 0; denied == null && part < section.parts(); part++) {
            denied = rights.mayContinue(
                    ChangeRights.permission(
                            publish.section.getChannels(part).getMessages(0).getChange()),
                    section.channel(part));
        }
        publisher.publish(
                publish.permit.withSection(section).deniedBy(denied),
                publish.timeoutMs == 0 ? 0 : (int) Math.max(1, publish.millisLeft()),
                publish.reply);
    }

    private void refuse(Error error, Consumer<PublishOutcome> reply) {
        parts.metrics().rejected(error.getReason());
        reply.accept(new PublishOutcome.Refused(error));
    }

    private static Error invalid(String found, String expected) {
        return Errors.of(Reason.REASON_INVALID_ARGUMENT, Checks.text("section", found, expected));
    }

    private final class Waiting {
        final PublishPermit permit;
        final Section.Builder section;
        /** Of its decoded section. */
        final long bytes;

        final int timeoutMs;
        final Consumer<PublishOutcome> reply;
        final long deadlineNanos;
        /** The messages that the hook has not been asked about. */
        final Queue<Question> questions = new ArrayDeque<>();

        int approvals;
        int ephemeral;
        long approvedBytes;

        Waiting(PublishPermit permit, int timeoutMs, Consumer<PublishOutcome> reply)
                throws InvalidProtocolBufferException {
            this.permit = permit;
            this.section = Section.parseFrom(permit.section().bytes()).toBuilder();
            this.bytes = DecodedSize.of(permit.section().bytes(), Section.getDescriptor())
                    .heapBytes();
            this.reply = reply;
            this.timeoutMs = timeoutMs;
            this.deadlineNanos = parts.time().nanoTime()
                    + TimeUnit.MILLISECONDS.toNanos(
                            timeoutMs > 0
                                    ? Math.min(timeoutMs, PublishCheck.TIMEOUT_MILLIS_MAX)
                                    : PublishCheck.TIMEOUT_MILLIS_MAX);
            for (ChannelMessages.Builder part : section.getChannelsBuilderList()) {
                part.getMessagesBuilderList().stream()
                        .filter(message ->
                                rights.needsHook(ChangeRights.permission(message.getChange()), part.getChannel()))
                        .forEach(message -> questions.add(new Question(part.getChannel(), message)));
            }
        }

        boolean hidesFromHook() {
            return questions.stream()
                    .map(Question::message)
                    .anyMatch(message -> section.getEphemeral()
                            || message.getHeadersCount()
                                    > (TraceParents.of(message).isPresent() ? 1 : 0)
                            || !message.getKey().isEmpty()
                            || message.getTtlMs() != 0);
        }

        /** A section with too many messages for its timeout would never pass, so the client must split it. */
        Error timedOut() {
            return approvals > 1
                    ? Errors.of(
                            Reason.REASON_BATCH_TOO_LARGE,
                            "the publish hook approved only " + approvals + " messages in time; publish fewer at once")
                    : Errors.overloaded("timed out waiting for the publish hook; retry");
        }

        long millisLeft() {
            return TimeUnit.NANOSECONDS.toMillis(deadlineNanos - parts.time().nanoTime());
        }

        SectionView approved() {
            return SectionView.of(section.setEphemeral(section.getEphemeral() || ephemeral > 0));
        }
    }
}
