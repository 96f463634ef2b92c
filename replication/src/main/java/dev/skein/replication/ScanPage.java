package dev.skein.replication;

import java.util.List;

/**
 * The result of one scan. It may be empty before the end, because a scan's work is bounded.
 *
 * @param next where to continue; it also passes messages that do not match
 * @param end the end of the replica's log when the page was read
 */
public record ScanPage(List<ScanEvent> events, ShardPosition next, ShardPosition end) {

    /** Whether the replica had nothing more. */
    public boolean isAtEnd() {
        return next.shardSerial() >= end.shardSerial();
    }
}
