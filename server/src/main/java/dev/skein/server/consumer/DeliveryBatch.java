package dev.skein.server.consumer;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.skein.proto.client.v1.ConsumeResponse;
import dev.skein.proto.client.v1.Deliveries;
import dev.skein.proto.client.v1.Delivery;
import dev.skein.proto.client.v1.GroupGap;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.consumer.Lease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The content of one {@code Deliveries} frame. Its messages stay encoded, and are copied only into the frame. */
public final class DeliveryBatch {
    /** A frame ends with the message that reaches this size. */
    private static final int BYTES_MAX = 512 << 10;

    private final long epoch;
    private final List<Item> items = new ArrayList<>();
    private int bytes;

    private DeliveryBatch(long epoch) {
        this.epoch = epoch;
        this.bytes = CodedOutputStream.computeUInt64Size(Deliveries.EPOCH_FIELD_NUMBER, epoch);
    }

    /** The frames for leases of one shard, whose deliveries have consecutive ids. */
    static List<DeliveryBatch> of(int shard, long firstId, List<Lease> leases) {
        List<DeliveryBatch> batches = new ArrayList<>();
        long id = firstId;
        for (Lease lease : leases) {
            ByteString channel = ByteString.copyFrom(lease.channel(), StandardCharsets.UTF_8);
            boolean gap = lease.gap().isPresent();
            int field = gap ? Delivery.GAP_FIELD_NUMBER : Delivery.MESSAGE_FIELD_NUMBER;
            for (int i = 0; i < lease.credit(); i++) {
                ByteString content = gap
                        ? encode(lease.gap().orElseThrow(), shard)
                        : lease.messages().get(i).encoded();
                Item item = new Item(id++, channel, i == 0 ? lease.deliveryCount() : 1, field, content);
                open(batches, lease.epoch()).add(item);
            }
        }
        return batches;
    }

    /** The number of deliveries. */
    public int count() {
        return items.size();
    }

    /** The serialised {@code ConsumeResponse}. */
    public byte[] toFrame() {
        byte[] frame = new byte[delimitedSize(bytes)];
        CodedOutputStream out = CodedOutputStream.newInstance(frame);
        try {
            out.writeTag(ConsumeResponse.DELIVERIES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(bytes);
            out.writeUInt64(Deliveries.EPOCH_FIELD_NUMBER, epoch);
            for (Item item : items) {
                item.writeTo(out);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        out.checkNoSpaceLeft();
        return frame;
    }

    /** Decodes the messages, for a worker in this process. */
    public Deliveries toProto() {
        try {
            return ConsumeResponse.parseFrom(toFrame()).getDeliveries();
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalStateException("a stored message cannot be decoded", damaged);
        }
    }

    int bytes() {
        return bytes;
    }

    private static DeliveryBatch open(List<DeliveryBatch> batches, long epoch) {
        DeliveryBatch last = batches.isEmpty() ? null : batches.get(batches.size() - 1);
        if (last == null || last.epoch != epoch || last.bytes >= BYTES_MAX) {
            last = new DeliveryBatch(epoch);
            batches.add(last);
        }
        return last;
    }

    private void add(Item item) {
        items.add(item);
        bytes += delimitedSize(item.size());
    }

    private static ByteString encode(HistoryGap gap, int shard) {
        return GroupGap.newBuilder()
                .setCause(gap.getCause())
                .setFirstSerial(gap.getFirstSerial())
                .setLastSerial(gap.getLastSerial())
                .setShard(shard)
                .build()
                .toByteString();
    }

    /** Of a length-delimited field whose number is below 16. */
    private static int delimitedSize(int length) {
        return 1 + CodedOutputStream.computeUInt32SizeNoTag(length) + length;
    }

    private record Item(long id, ByteString channel, int deliveryCount, int contentField, ByteString content) {
        int size() {
            return CodedOutputStream.computeUInt64Size(Delivery.ID_FIELD_NUMBER, id)
                    + delimitedSize(channel.size())
                    + CodedOutputStream.computeUInt32Size(Delivery.DELIVERY_COUNT_FIELD_NUMBER, deliveryCount)
                    + delimitedSize(content.size());
        }

        void writeTo(CodedOutputStream out) throws IOException {
            out.writeTag(Deliveries.DELIVERIES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(size());
            out.writeUInt64(Delivery.ID_FIELD_NUMBER, id);
            out.writeBytes(Delivery.CHANNEL_FIELD_NUMBER, channel);
            out.writeUInt32(Delivery.DELIVERY_COUNT_FIELD_NUMBER, deliveryCount);
            out.writeBytes(contentField, content);
        }
    }
}
