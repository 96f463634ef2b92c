package dev.skein.server.messaging.source;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.PatternEvent;
import dev.skein.proto.client.v1.PatternEvents;
import dev.skein.proto.client.v1.PatternGap;
import dev.skein.proto.client.v1.PatternPosition;
import dev.skein.proto.node.v1.ScanShardResponse;
import dev.skein.replication.ScanEvent;
import dev.skein.replication.ScanPage;
import dev.skein.replication.ShardPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Encodes scans as clients receive them. Messages are copied as bytes, and no node on the way decodes them. */
final class ScanWire {

    private ScanWire() {}

    static ShardPosition position(PatternPosition position) {
        return new ShardPosition(
                position.getEpoch(), position.getIndex(), position.getShardSerial(), position.getTimeMs());
    }

    static PatternPosition position(ShardPosition position) {
        return PatternPosition.newBuilder()
                .setEpoch(position.epoch())
                .setIndex(position.index())
                .setShardSerial(position.shardSerial())
                .setTimeMs(position.timeMillis())
                .build();
    }

    static ScanShardResponse response(ScanPage page) {
        long messages = page.events().stream()
                .filter(ScanEvent.Message.class::isInstance)
                .count();
        return ScanShardResponse.newBuilder()
                .setEvents(events(page.events()))
                .setMessages((int) messages)
                .setThrough(position(page.next()))
                .setLastShardSerial(page.end().shardSerial())
                .build();
    }

    private static ByteString events(List<ScanEvent> events) {
        int size = 0;
        for (ScanEvent event : events) {
            int inner = event instanceof ScanEvent.Message message
                    ? size(message)
                    : gap(event).getSerializedSize();
            size += CodedOutputStream.computeUInt32Size(PatternEvents.EVENTS_FIELD_NUMBER, inner) + inner;
        }
        byte[] bytes = new byte[size];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            for (ScanEvent event : events) {
                if (event instanceof ScanEvent.Message message) {
                    write(message, out);
                } else {
                    out.writeMessage(PatternEvents.EVENTS_FIELD_NUMBER, gap(event));
                }
            }
            out.checkNoSpaceLeft();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    private static int size(ScanEvent.Message event) {
        return CodedOutputStream.computeStringSize(PatternEvent.CHANNEL_FIELD_NUMBER, event.channel())
                + CodedOutputStream.computeUInt64Size(
                        PatternEvent.INDEX_FIELD_NUMBER, event.after().index())
                + CodedOutputStream.computeBytesSize(
                        PatternEvent.MESSAGE_FIELD_NUMBER, event.message().encoded());
    }

    private static void write(ScanEvent.Message event, CodedOutputStream out) throws IOException {
        out.writeTag(PatternEvents.EVENTS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(size(event));
        out.writeString(PatternEvent.CHANNEL_FIELD_NUMBER, event.channel());
        out.writeUInt64(PatternEvent.INDEX_FIELD_NUMBER, event.after().index());
        out.writeBytes(PatternEvent.MESSAGE_FIELD_NUMBER, event.message().encoded());
    }

    private static PatternEvent gap(ScanEvent event) {
        PatternEvent.Builder encoded = PatternEvent.newBuilder();
        PatternGap.Builder gap = PatternGap.newBuilder().setAfter(position(event.after()));
        if (event instanceof ScanEvent.Hidden hidden) {
            encoded.setChannel(hidden.channel());
            gap.setFirstSerial(hidden.firstSerial())
                    .setLastSerial(hidden.lastSerial())
                    .setCause(hidden.cause())
                    .setMessages(hidden.lastSerial() - hidden.firstSerial() + 1);
        } else {
            gap.setCause(GapCause.GAP_CAUSE_RETENTION).setMessages(((ScanEvent.Trimmed) event).messages());
        }
        return encoded.setGap(gap).build();
    }
}
