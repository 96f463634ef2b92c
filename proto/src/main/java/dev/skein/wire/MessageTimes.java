package dev.skein.wire;

import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.StoredMessage;

/** The time that readers are shown: an imported message's own, and otherwise its log time. */
public final class MessageTimes {

    private MessageTimes() {}

    public static long of(StoredMessage message) {
        return of(message.getBody(), message.getTimeMs());
    }

    public static long of(MessageBody body, long logMillis) {
        return isImported(body) ? body.getTimeMs() : logMillis;
    }

    public static boolean isImported(MessageBody body) {
        return body.getTimeMs() > 0;
    }
}
