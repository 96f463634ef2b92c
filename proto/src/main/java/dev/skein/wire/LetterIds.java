package dev.skein.wire;

import com.google.protobuf.ByteString;

/** The producer ids of dead letters. Nodes refuse them from clients, so they prove that a group wrote a message. */
public final class LetterIds {

    private static final int ID_BYTES = 16;
    private static final ByteString PREFIX = ByteString.fromHex("dead1e77e207");

    private LetterIds() {}

    /** The id of the letter whose identity has this hash of 16 bytes. */
    public static ByteString of(ByteString hash) {
        return PREFIX.concat(hash.substring(PREFIX.size()));
    }

    public static boolean isLetter(ByteString producer) {
        return producer.size() == ID_BYTES && producer.byteAt(0) == PREFIX.byteAt(0) && producer.startsWith(PREFIX);
    }
}
