package dev.skein.client.internal.core;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import dev.skein.client.Header;
import dev.skein.client.Mentions;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Payload;
import dev.skein.proto.client.v1.ChannelMessages;
import dev.skein.proto.client.v1.MessageBody;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;

/**
 * Messages as they stand in a section: fields {@code messages} of a {@link ChannelMessages}, one behind the other. Made once, on the
 * application's thread; every attempt sends these bytes.
 */
public final class EncodedMessages {

    private final byte[] bytes;
    private final int count;
    /** Whether a refusal by the shard would concern only these, so that they need a section of their own. */
    final boolean goesAlone;

    final boolean hasId;

    private EncodedMessages(byte[] bytes, int count, boolean goesAlone, boolean hasId) {
        this.goesAlone = goesAlone;
        this.hasId = hasId;
        this.bytes = bytes;
        this.count = count;
    }

    /** One message. */
    public static EncodedMessages of(OutgoingMessage message) {
        int bodySize = bodySize(message);
        byte[] bytes = new byte[fieldSize(bodySize)];
        try {
            writeField(message, bodySize, CodedOutputStream.newInstance(bytes));
        } catch (IOException wrongSize) {
            throw new UncheckedIOException(wrongSize);
        }
        return new EncodedMessages(
                bytes, 1, goesAlone(message), message.messageId().isPresent());
    }

    /** Several messages of one channel, in order. */
    public static EncodedMessages of(List<OutgoingMessage> messages) {
        int[] bodySizes = new int[messages.size()];
        int size = 0;
        boolean goesAlone = false;
        boolean hasId = false;
        for (int i = 0; i < bodySizes.length; i++) {
            bodySizes[i] = bodySize(messages.get(i));
            goesAlone |= goesAlone(messages.get(i));
            hasId |= messages.get(i).messageId().isPresent();
            size = Math.addExact(size, fieldSize(bodySizes[i]));
        }
        byte[] bytes = new byte[size];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            for (int i = 0; i < bodySizes.length; i++) {
                writeField(messages.get(i), bodySizes[i], out);
            }
        } catch (IOException wrongSize) {
            throw new UncheckedIOException(wrongSize);
        }
        return new EncodedMessages(bytes, bodySizes.length, goesAlone, hasId);
    }

    /** One message, for requests that are not sections. */
    public static MessageBody body(OutgoingMessage message) {
        try {
            return ChannelMessages.parseFrom(of(message).bytes).getMessages(0);
        } catch (IOException wrongEncoding) {
            throw new UncheckedIOException(wrongEncoding);
        }
    }

    /** How many messages. */
    public int count() {
        return count;
    }

    /** How many bytes they take in a section. */
    public int size() {
        return bytes.length;
    }

    /** The bytes; nobody changes them. */
    byte[] bytes() {
        return bytes;
    }

    private static int fieldSize(int bodySize) {
        return Math.addExact(
                CodedOutputStream.computeTagSize(ChannelMessages.MESSAGES_FIELD_NUMBER)
                        + CodedOutputStream.computeUInt32SizeNoTag(bodySize),
                bodySize);
    }

    private static void writeField(OutgoingMessage message, int bodySize, CodedOutputStream out) throws IOException {
        out.writeTag(ChannelMessages.MESSAGES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(bodySize);
        if (message.messageId().isPresent()) {
            out.writeString(
                    MessageBody.MESSAGE_ID_FIELD_NUMBER, message.messageId().get());
        }
        List<Header> headers = message.headers();
        for (int i = 0; i < headers.size(); i++) {
            writeHeader(headers.get(i), out);
        }
        writeBytes(MessageBody.PAYLOAD_FIELD_NUMBER, message.payload(), out);
        long ttl = ttlMillis(message);
        if (ttl != 0) {
            out.writeUInt64(MessageBody.TTL_MS_FIELD_NUMBER, ttl);
        }
        if (message.key().isPresent()) {
            out.writeString(MessageBody.KEY_FIELD_NUMBER, message.key().get());
        }
        if (message.change().isPresent()) {
            out.writeMessage(
                    MessageBody.CHANGE_FIELD_NUMBER,
                    Wire.change(message.change().get()));
        }
        if (message.user().isPresent()) {
            out.writeString(MessageBody.USER_FIELD_NUMBER, message.user().get());
        }
        threading(message).writeTo(out);
    }

    private static boolean goesAlone(OutgoingMessage message) {
        return message.change().isPresent()
                || message.thread().isPresent()
                || message.mentions().everybody()
                || message.time().isPresent();
    }

    /** The fields that few messages have. */
    private static MessageBody threading(OutgoingMessage message) {
        return message.thread().isEmpty()
                        && message.time().isEmpty()
                        && message.mentions().equals(Mentions.NONE)
                ? MessageBody.getDefaultInstance()
                : MessageBody.newBuilder()
                        .setThread(message.thread().orElse(0))
                        .addAllMentions(message.mentions().users())
                        .setMentionsEverybody(message.mentions().everybody())
                        .setTimeMs(message.time().map(Instant::toEpochMilli).orElse(0L))
                        .build();
    }

    private static void writeHeader(Header header, CodedOutputStream out) throws IOException {
        out.writeTag(MessageBody.HEADERS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(headerSize(header));
        out.writeString(dev.skein.proto.client.v1.Header.KEY_FIELD_NUMBER, header.key());
        writeBytes(dev.skein.proto.client.v1.Header.VALUE_FIELD_NUMBER, header.value(), out);
    }

    /** Empty bytes are left out, as everywhere in proto3. */
    private static void writeBytes(int field, Payload value, CodedOutputStream out) throws IOException {
        if (value.size() > 0) {
            out.writeByteBuffer(field, value.asReadOnlyBuffer());
        }
    }

    private static int bodySize(OutgoingMessage message) {
        int size = bytesSize(MessageBody.PAYLOAD_FIELD_NUMBER, message.payload())
                + threading(message).getSerializedSize();
        if (message.messageId().isPresent()) {
            size += CodedOutputStream.computeStringSize(
                    MessageBody.MESSAGE_ID_FIELD_NUMBER, message.messageId().get());
        }
        List<Header> headers = message.headers();
        for (int i = 0; i < headers.size(); i++) {
            int header = headerSize(headers.get(i));
            int framing = CodedOutputStream.computeTagSize(MessageBody.HEADERS_FIELD_NUMBER)
                    + CodedOutputStream.computeUInt32SizeNoTag(header);
            size = Math.addExact(size, framing + header);
        }
        if (message.key().isPresent()) {
            size += CodedOutputStream.computeStringSize(
                    MessageBody.KEY_FIELD_NUMBER, message.key().get());
        }
        if (message.change().isPresent()) {
            size += CodedOutputStream.computeMessageSize(
                    MessageBody.CHANGE_FIELD_NUMBER,
                    Wire.change(message.change().get()));
        }
        if (message.user().isPresent()) {
            size += CodedOutputStream.computeStringSize(
                    MessageBody.USER_FIELD_NUMBER, message.user().get());
        }
        long ttl = ttlMillis(message);
        return ttl == 0 ? size : size + CodedOutputStream.computeUInt64Size(MessageBody.TTL_MS_FIELD_NUMBER, ttl);
    }

    private static int headerSize(Header header) {
        return CodedOutputStream.computeStringSize(dev.skein.proto.client.v1.Header.KEY_FIELD_NUMBER, header.key())
                + bytesSize(dev.skein.proto.client.v1.Header.VALUE_FIELD_NUMBER, header.value());
    }

    private static int bytesSize(int field, Payload value) {
        int size = value.size();
        return size == 0
                ? 0
                : Math.addExact(
                        CodedOutputStream.computeTagSize(field) + CodedOutputStream.computeUInt32SizeNoTag(size), size);
    }

    private static long ttlMillis(OutgoingMessage message) {
        return message.timeToLive().isPresent() ? message.timeToLive().get().toMillis() : 0;
    }
}
