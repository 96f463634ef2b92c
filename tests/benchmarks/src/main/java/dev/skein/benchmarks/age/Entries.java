package dev.skein.benchmarks.age;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import java.nio.ByteBuffer;

/** Shard entries as a leader proposes them, for the parts that run without Raft. */
final class Entries {

    /** The log time of the first entry. */
    static final long START_MILLIS = 1_700_000_000_000L;

    private Entries() {}

    /** A shard's first entry: unlimited retention, at the newest feature level. */
    static ByteString policy() {
        return ShardEntry.newBuilder()
                .setTimeMs(START_MILLIS)
                .setPolicy(ShardPolicy.newBuilder()
                        .setVersion(1)
                        .setEpoch(1)
                        .setDedupWindowMs(600_000)
                        .setFeatureLevel(FeatureLevel.SUPPORTED))
                .build()
                .toByteString();
    }

    /** One message. */
    static ByteString message(long millis, ByteString producer, long sequence, String channel, ByteString payload) {
        return ShardEntry.newBuilder()
                .setTimeMs(START_MILLIS + millis)
                .addSections(PublishSection.newBuilder()
                        .setProducer(producer)
                        .setFirstSequence(sequence)
                        .addChannels(SectionChannel.newBuilder()
                                .setChannel(channel)
                                .addMessages(MessageBody.newBuilder()
                                        .setPayload(payload)
                                        .build()
                                        .toByteString())))
                .build()
                .toByteString();
    }

    /** 16 bytes that look random and depend only on the number: a producer's identity, or a payload. */
    static ByteString token(long number) {
        return ByteString.copyFrom(ByteBuffer.allocate(16)
                .putLong(number * 0x9E3779B97F4A7C15L)
                .putLong(number)
                .array());
    }
}
