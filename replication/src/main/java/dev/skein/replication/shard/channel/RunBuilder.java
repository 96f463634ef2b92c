package dev.skein.replication.shard.channel;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A channel's run of the entry being applied. */
public final class RunBuilder {

    final ChannelHead head;
    final long firstSerial;

    private int count;
    private long bytes;
    private MessageDetails.@Nullable Builder details;

    /** The slices before the last one; nearly always there are none. */
    private @Nullable List<Slice> earlier;

    // The last slice.
    private int section;
    private int ordinal;
    private int messages;
    private long shardSerial;

    RunBuilder(ChannelHead head) {
        this.head = head;
        this.firstSerial = head.lastSerial + 1;
    }

    void add(int ofSection, int ofOrdinal, int messageBytes, long ofShardSerial) {
        if (messages == 0
                || section != ofSection
                || ordinal + messages != ofOrdinal
                || shardSerial + messages != ofShardSerial) {
            begin(ofSection, ofOrdinal, ofShardSerial);
        }
        messages++;
        count++;
        bytes += messageBytes;
    }

    MessageDetails.Builder details() {
        if (details == null) {
            details = new MessageDetails.Builder();
        }
        return details;
    }

    private void begin(int ofSection, int ofOrdinal, long ofShardSerial) {
        if (messages > 0) {
            earlier = earlier == null ? new ArrayList<>() : earlier;
            earlier.add(new Slice(section, ordinal, messages, shardSerial));
        }
        section = ofSection;
        ordinal = ofOrdinal;
        messages = 0;
        shardSerial = ofShardSerial;
    }

    /** Called once, when the entry has no more messages. */
    Run build(long index, long timeMillis) {
        Slice last = new Slice(section, ordinal, messages, shardSerial);
        if (earlier != null) {
            earlier.add(last);
        }
        return new Run(
                firstSerial,
                index,
                timeMillis,
                count,
                bytes,
                earlier == null ? List.of(last) : earlier,
                details == null ? MessageDetails.NONE : details.build(count));
    }
}
