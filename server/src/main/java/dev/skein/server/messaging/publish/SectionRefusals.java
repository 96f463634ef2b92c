package dev.skein.server.messaging.publish;

import dev.skein.core.Checks;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.peer.locate.NamespaceFacts;
import dev.skein.wire.Errors;

/** The words of {@link PublishCheck}. */
final class SectionRefusals {

    private SectionRefusals() {}

    static Error invalid(String name, Object value, String expected) {
        return Errors.of(Reason.REASON_INVALID_ARGUMENT, Checks.text(name, value, expected));
    }

    static Error tooLarge(String name, Object value, String expected) {
        return Errors.of(Reason.REASON_BATCH_TOO_LARGE, Checks.text(name, value, expected));
    }

    /** @param measure what was counted */
    static Error messageTooLarge(int part, int place, String measure, int bytes, NamespaceFacts facts) {
        String expected = "at most " + facts.messageBytesMax() + " in namespace " + facts.name();
        return message(Reason.REASON_MESSAGE_TOO_LARGE, part, place, Checks.text(" " + measure, bytes, expected))
                .build();
    }

    /** @param name what follows the message's name: nothing, or for example {@code .payload} or {@code .key bytes} */
    static Error invalidMessage(int part, int place, String name, Object value, String expected) {
        Error.Builder error = message(Reason.REASON_INVALID_ARGUMENT, part, place, Checks.text(name, value, expected));
        if (name.startsWith(".")) {
            error.putMetadata(Errors.FIELD, name.substring(1).split(" ", 2)[0]);
        }
        return error.build();
    }

    static Error channel(int part, String text) {
        return Errors.of(Reason.REASON_INVALID_CHANNEL, channelName(part) + "." + text);
    }

    static String channelName(int part) {
        return "channels[" + part + "]";
    }

    /** A message is named by its place within its part. */
    private static Error.Builder message(Reason reason, int part, int place, String rest) {
        return Error.newBuilder()
                .setReason(reason)
                .setText(channelName(part) + ".messages[" + place + "]" + rest)
                .putMetadata(Errors.MESSAGE_INDEX, Integer.toString(place))
                .putMetadata(Errors.PROBLEM, rest.substring(1).strip());
    }
}
