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
import java.util.ArrayList;
import java.util.List;

/** The content of one {@code Deliveries} frame. Its messages stay encoded, and are copied only into the frame. */
public final class DeliveryBatch {
    /** Unless the worker needs smaller ones, a frame ends with the message that reaches this size. */
    static final int BYTES_MAX = 512 << 10;

    private final long epoch;
    private final long generation;
    private final List<Run> runs = new ArrayList<>();
    private int count;
    private int bytes;

    private DeliveryBatch(long epoch, long generation) {
        this.epoch = epoch;
        this.generation = generation;
        this.bytes = CodedOutputStream.computeUInt64Size(Deliveries.EPOCH_FIELD_NUMBER, epoch)
                + CodedOutputStream.computeUInt64Size(Deliveries.GENERATION_FIELD_NUMBER, generation);
    }

    /** The frames for leases of one shard, whose deliveries have consecutive ids. */
    static List<DeliveryBatch> of(int shard, long firstId, List<Lease> leases, int bytesMax) {
        List<DeliveryBatch> batches = new ArrayList<>();
        long id = firstId;
        for (Lease lease : leases) {
            ByteString[] contents = contents(lease, shard);
            for (int from = 0; from < contents.length; ) {
                from = open(batches, lease, bytesMax).add(new Run(lease, id, contents, from), bytesMax);
            }
            id += contents.length;
        }
        return batches;
    }

    private static ByteString[] contents(Lease lease, int shard) {
        if (lease.gap().isPresent()) {
            return new ByteString[] {encode(lease.gap().get(), shard)};
        }
        ByteString[] messages = new ByteString[lease.messages().size()];
        for (int i = 0; i < messages.length; i++) {
            messages[i] = lease.messages().get(i).encoded();
        }
        return messages;
    }

    /** The number of deliveries. */
    public int count() {
        return count;
    }

    /** The serialised {@code ConsumeResponse}. */
    public byte[] toFrame() {
        byte[] frame = new byte[delimitedSize(bytes)];
        CodedOutputStream out = CodedOutputStream.newInstance(frame);
        try {
            out.writeTag(ConsumeResponse.DELIVERIES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(bytes);
            out.writeUInt64(Deliveries.EPOCH_FIELD_NUMBER, epoch);
            for (Run run : runs) {
                run.writeTo(out);
            }
            out.writeUInt64(Deliveries.GENERATION_FIELD_NUMBER, generation);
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

    private static DeliveryBatch open(List<DeliveryBatch> batches, Lease lease, int bytesMax) {
        DeliveryBatch last = batches.isEmpty() ? null : batches.getLast();
        if (last == null || last.epoch != lease.epoch() || last.bytes >= bytesMax) {
            last = new DeliveryBatch(lease.epoch(), lease.generation());
            batches.add(last);
        }
        return last;
    }

    /** Extends a run until its lease ends or the frame is full, and returns where it ends. */
    private int add(Run run, int bytesMax) {
        runs.add(run);
        do {
            bytes += delimitedSize(run.size(run.to++));
            count++;
        } while (run.to < run.contents.length && bytes < bytesMax);
        return run.to;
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

    /** The deliveries of one lease in one frame. */
    private static final class Run {
        private final long leaseFirstId;
        private final ByteString[] contents;
        private final int contentField;
        private final int from;
        private int to;

        /** The encoded channel and delivery count: of the lease's first delivery, and of the others. */
        private final byte[] firstFields;

        private final byte[] laterFields;

        Run(Lease lease, long leaseFirstId, ByteString[] contents, int from) {
            this.leaseFirstId = leaseFirstId;
            this.contents = contents;
            this.contentField = lease.gap().isPresent() ? Delivery.GAP_FIELD_NUMBER : Delivery.MESSAGE_FIELD_NUMBER;
            this.from = from;
            this.to = from;
            this.laterFields = fields(lease.channel(), 1);
            this.firstFields =
                    lease.deliveryCount() == 1 ? laterFields : fields(lease.channel(), lease.deliveryCount());
        }

        private static byte[] fields(String channel, int deliveryCount) {
            return Delivery.newBuilder()
                    .setChannel(channel)
                    .setDeliveryCount(deliveryCount)
                    .build()
                    .toByteArray();
        }

        private byte[] fields(int at) {
            return at == 0 ? firstFields : laterFields;
        }

        int size(int at) {
            return 1
                    + CodedOutputStream.computeUInt64SizeNoTag(leaseFirstId + at)
                    + fields(at).length
                    + delimitedSize(contents[at].size());
        }

        void writeTo(CodedOutputStream out) throws IOException {
            for (int at = from; at < to; at++) {
                out.writeTag(Deliveries.DELIVERIES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
                out.writeUInt32NoTag(size(at));
                out.writeUInt64(Delivery.ID_FIELD_NUMBER, leaseFirstId + at);
                out.writeRawBytes(fields(at));
                out.writeBytes(contentField, contents[at]);
            }
        }
    }
}
