package dev.skein.replication.shard.channel;

import org.jspecify.annotations.Nullable;

/**
 * Neighbouring messages of one section that got neighbouring serials.
 *
 * @param section ordinal of the section in its entry
 * @param ordinal of the first message in the section
 * @param count messages
 * @param shardSerial of the first message
 * @param place null if the whole entry must be read
 */
public record Slice(
        int section,
        int ordinal,
        int count,
        long shardSerial,
        @Nullable Place place) {

    public Slice(int section, int ordinal, int count, long shardSerial) {
        this(section, ordinal, count, shardSerial, null);
    }

    /** The same with its place. */
    public Slice at(@Nullable Place found) {
        return new Slice(section, ordinal, count, shardSerial, found);
    }

    /**
     * Where the messages are in their entry's bytes.
     *
     * @param offset of the first body
     * @param firstBytes length of that body
     * @param moreBytes of the others, which follow directly, each with its tag and length
     * @param producerOffset of the section's fields for producer and first sequence; 0 without a producer
     */
    public record Place(int offset, int firstBytes, int moreBytes, int producerOffset) {}
}
