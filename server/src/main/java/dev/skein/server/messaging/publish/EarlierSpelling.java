package dev.skein.server.messaging.publish;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.error.v1.RetryClass;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Withdraws a reaction that was stored as it was sent, before its namespace normalised emoji. If the shard does not
 * find the normal spelling, the node tries the sender's. The refusal has used the sequence, so the second attempt has
 * no producer.
 */
final class EarlierSpelling {
    private EarlierSpelling() {}

    /**
     * Wraps the reply to a publish, if that is a withdrawal whose spelling the check has changed.
     *
     * @param sent the section before the check
     * @param again publishes the second attempt
     */
    static Consumer<PublishOutcome> orAsSent(
            SectionView sent,
            CheckedPublish checked,
            Consumer<PublishOutcome> reply,
            BiConsumer<CheckedPublish, Consumer<PublishOutcome>> again) {
        if (!MessageFields.hasChange(sent, 0)) {
            return reply;
        }
        Change change = change(sent);
        if (change.getKind() != ChangeKind.CHANGE_KIND_UNREACT || change.equals(change(checked.section()))) {
            return reply;
        }
        CheckedPublish asSent = respelled(checked, change);
        return first -> {
            if (first instanceof PublishOutcome.Refused refused
                    && refused.error().getReason() == Reason.REASON_TARGET_NOT_FOUND) {
                again.accept(asSent, second -> reply.accept(isFinalRefusal(second) ? first : second));
            } else {
                reply.accept(first);
            }
        };
    }

    /** The client must then get the first refusal, which tells it that the sequence is used. */
    private static boolean isFinalRefusal(PublishOutcome outcome) {
        return outcome instanceof PublishOutcome.Refused refused
                && Errors.retryClass(refused.error().getReason()) == RetryClass.RETRY_CLASS_NEVER;
    }

    private static Change change(SectionView section) {
        return MessageFields.decode(section.message(0)).getChange();
    }

    private static CheckedPublish respelled(CheckedPublish checked, Change change) {
        try {
            Section.Builder section = Section.parseFrom(checked.section().bytes()).toBuilder()
                    .clearProducer()
                    .clearFirstSequence()
                    .clearConfirmedSequence();
            section.getChannelsBuilder(0).getMessagesBuilder(0).setChange(change);
            return new CheckedPublish(checked.shard(), SectionView.of(section), false, checked.timeoutMillis());
        } catch (InvalidProtocolBufferException checkedBefore) {
            throw new IllegalStateException(checkedBefore);
        }
    }
}
