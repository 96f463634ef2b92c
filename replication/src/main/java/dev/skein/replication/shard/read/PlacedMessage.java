package dev.skein.replication.shard.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.replication.TailMessage;
import dev.skein.replication.shard.row.MessageFields;

/**
 * A message and its place, before it is encoded for subscribers.
 *
 * @param serial in the channel; for an ephemeral message the serial it came after
 * @param shardSerial 0 for an ephemeral message
 * @param timeMillis log time
 * @param ephemeral not stored
 * @param producer 16 bytes or empty
 * @param sequence 0 without a producer
 * @param body serialised {@code MessageBody}
 */
public record PlacedMessage(
        long serial,
        long shardSerial,
        long timeMillis,
        boolean ephemeral,
        ByteString producer,
        long sequence,
        ByteString body) {

    /** See {@link TailMessage#expiresMillis}. */
    long expiresMillis() {
        return TailMessage.expiry(timeMillis, MessageFields.of(body).ttlMillis());
    }

    /** Encodes a {@link StoredMessage} around the publisher's own bytes, which are copied as they are. */
    public TailMessage encode() {
        return encode(expiresMillis());
    }

    /** The same for who knows {@link #expiresMillis} already. */
    TailMessage encode(long expires) {
        // As generated code writes it: in the order of the fields, without those that are empty.
        byte[] bytes = new byte[encodedSize()];
        int at = number(bytes, 0, StoredMessage.SERIAL_FIELD_NUMBER, serial);
        at = number(bytes, at, StoredMessage.SHARD_SERIAL_FIELD_NUMBER, shardSerial);
        at = number(bytes, at, StoredMessage.TIME_MS_FIELD_NUMBER, timeMillis);
        at = producer.isEmpty() ? at : delimited(bytes, at, StoredMessage.PRODUCER_FIELD_NUMBER, producer);
        at = number(bytes, at, StoredMessage.SEQUENCE_FIELD_NUMBER, sequence);
        at = number(bytes, at, StoredMessage.EPHEMERAL_FIELD_NUMBER, ephemeral ? 1 : 0);
        delimited(bytes, at, StoredMessage.BODY_FIELD_NUMBER, body);
        return new TailMessage(serial, timeMillis, ephemeral, UnsafeByteOperations.unsafeWrap(bytes), expires);
    }

    /** Every field's number is below 16, so its tag is one byte. */
    private int encodedSize() {
        return numberSize(serial)
                + numberSize(shardSerial)
                + numberSize(timeMillis)
                + (producer.isEmpty() ? 0 : delimitedSize(producer.size()))
                + numberSize(sequence)
                + (ephemeral ? 2 : 0)
                + delimitedSize(body.size());
    }

    private static int numberSize(long value) {
        return value == 0 ? 0 : 1 + CodedOutputStream.computeUInt64SizeNoTag(value);
    }

    private static int delimitedSize(int length) {
        return 1 + CodedOutputStream.computeUInt32SizeNoTag(length) + length;
    }

    // These write at an offset and return the next one. A CodedOutputStream for each message costs more than its copy.

    private static int number(byte[] bytes, int at, int field, long value) {
        if (value == 0) {
            return at;
        }
        bytes[at] = (byte) (field << 3 | WireFormat.WIRETYPE_VARINT);
        return varint(bytes, at + 1, value);
    }

    private static int delimited(byte[] bytes, int at, int field, ByteString value) {
        bytes[at] = (byte) (field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED);
        int length = value.size();
        int from = varint(bytes, at + 1, length);
        value.copyTo(bytes, from);
        return from + length;
    }

    private static int varint(byte[] bytes, int from, long value) {
        int at = from;
        long rest = value;
        for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
            bytes[at++] = (byte) (rest | 0x80);
        }
        bytes[at] = (byte) rest;
        return at + 1;
    }
}
