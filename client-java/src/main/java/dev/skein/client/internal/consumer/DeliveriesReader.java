package dev.skein.client.internal.consumer;

import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.ConsumeResponse;
import dev.skein.proto.client.v1.Deliveries;
import dev.skein.proto.client.v1.Delivery;
import dev.skein.wire.WireReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Splits a {@link Deliveries} frame into leases without decoding their messages. A worker prefetches thousands of
 * them, which would cost a dozen long-lived objects each.
 */
final class DeliveriesReader {
    private static final int FRAME = ConsumeResponse.DELIVERIES_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int EPOCH = Deliveries.EPOCH_FIELD_NUMBER << 3 | WIRETYPE_VARINT;
    private static final int GENERATION = Deliveries.GENERATION_FIELD_NUMBER << 3 | WIRETYPE_VARINT;
    private static final int DELIVERY = Deliveries.DELIVERIES_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int ID = Delivery.ID_FIELD_NUMBER << 3 | WIRETYPE_VARINT;
    private static final int CHANNEL = Delivery.CHANNEL_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int COUNT = Delivery.DELIVERY_COUNT_FIELD_NUMBER << 3 | WIRETYPE_VARINT;
    private static final int MESSAGE = Delivery.MESSAGE_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int GAP = Delivery.GAP_FIELD_NUMBER << 3 | WIRETYPE_LENGTH_DELIMITED;

    private final byte[] frame;
    private final StreamLeases stream;
    private final List<Lease> leases = new ArrayList<>();

    // The last channel and its place in the frame. Consecutive deliveries share the string.
    private String channel = "";
    private int channelFrom;
    private int channelTo;

    private DeliveriesReader(byte[] frame, StreamLeases stream) {
        this.frame = frame;
        this.stream = stream;
    }

    /** The deliveries in a serialised {@link ConsumeResponse}; empty for any other frame. */
    static List<Lease> read(byte[] response, StreamLeases stream) throws InvalidProtocolBufferException {
        DeliveriesReader reader = new DeliveriesReader(response, stream);
        WireReader in = new WireReader(response, 0, response.length);
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            if (tag == FRAME) {
                reader.readDeliveries(reader.nested(in));
            } else {
                in.skip(tag);
            }
        }
        return reader.leases;
    }

    private WireReader nested(WireReader in) throws InvalidProtocolBufferException {
        int length = in.length();
        return new WireReader(frame, in.position() - length, in.position());
    }

    private void readDeliveries(WireReader in) throws InvalidProtocolBufferException {
        long epoch = 0;
        long generation = 0;
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            switch (tag) {
                case EPOCH -> epoch = in.varint();
                case GENERATION -> generation = in.varint();
                case DELIVERY -> leases.add(readDelivery(nested(in)));
                default -> in.skip(tag);
            }
        }
        for (Lease lease : leases) {
            lease.epoch = epoch;
            lease.generation = generation == 0 ? stream.groupId : generation;
        }
    }

    private Lease readDelivery(WireReader in) throws InvalidProtocolBufferException {
        Lease lease = new Lease(stream, frame);
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            switch (tag) {
                case ID -> lease.id = in.varint();
                case CHANNEL -> lease.channel = readChannel(in);
                case COUNT -> lease.deliveryCount = (int) in.varint();
                case MESSAGE, GAP -> {
                    lease.isGap = tag == GAP;
                    lease.contentBytes = in.length();
                    lease.contentOffset = in.position() - lease.contentBytes;
                }
                default -> in.skip(tag);
            }
        }
        return lease;
    }

    private String readChannel(WireReader in) throws InvalidProtocolBufferException {
        int length = in.length();
        int from = in.position() - length;
        if (!Arrays.equals(frame, from, from + length, frame, channelFrom, channelTo)) {
            channel = new String(frame, from, length, StandardCharsets.UTF_8);
            channelFrom = from;
            channelTo = from + length;
        }
        return channel;
    }
}
