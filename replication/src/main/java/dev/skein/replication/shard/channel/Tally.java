package dev.skein.replication.shard.channel;

import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;

/**
 * The readable messages of a channel up to a serial, as counted for its limits. All of them were readable at one time.
 *
 * @param policyVersion of the policy under which they were counted
 * @param through later serials are not counted yet
 * @param bytes of their bodies; 0 without a limit by bytes
 * @param expiresMillis none of them expires before this
 */
record Tally(long policyVersion, long through, long messages, long bytes, long expiresMillis) {

    static final Tally NONE = empty(0);

    static Tally empty(long policyVersion) {
        return new Tally(policyVersion, 0, 0, 0, Long.MAX_VALUE);
    }

    static Tally read(RowReader row) {
        return row.hasMore() ? new Tally(row.number(), row.number(), row.number(), row.number(), row.number()) : NONE;
    }

    void write(RowWriter row) {
        row.number(policyVersion).number(through).number(messages).number(bytes).number(expiresMillis);
    }

    Tally plus(long moreMessages, long moreBytes) {
        return new Tally(policyVersion, through, messages + moreMessages, bytes + moreBytes, expiresMillis);
    }

    Tally advancedTo(long serial, long firstExpiryMillis) {
        return new Tally(policyVersion, serial, messages, bytes, Math.min(expiresMillis, firstExpiryMillis));
    }
}
