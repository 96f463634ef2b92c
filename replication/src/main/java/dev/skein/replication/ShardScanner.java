package dev.skein.replication;

import dev.skein.core.ChannelPattern;
import java.util.Optional;

/**
 * Reads a replica's stored messages in log order, for the channels that match a pattern. It keeps nothing per reader
 * or channel. Thread-safe.
 *
 * <p>To follow a shard, {@link #watch} it, and scan until the page is at the end whenever the listener is called.
 */
public interface ShardScanner {

    /** The position after the last applied message. Does not block. */
    ShardPosition end();

    /**
     * The position before the first retained message whose time is not before this one, or else the end. 0 finds the
     * oldest retained message. May wait for the disk.
     */
    ShardPosition seek(long timeMillis);

    /**
     * Reads what follows a position. May wait for the disk. A position beyond the end gives an empty page.
     *
     * @param eventsMax at least 1
     * @param bytesMax the page ends with the message that reaches this size
     * @throws ReplicationException NO_REPLICA if an entry is still being fetched here; POSITION_LOST or WRONG_EPOCH if
     *     the position is not part of this epoch's history
     */
    ScanPage scan(ChannelPattern pattern, ShardPosition from, int eventsMax, int bytesMax);

    /**
     * Like {@link #scan}, but from the newest entries, which stay in memory while the shard is watched. Does not block.
     *
     * @return empty if the position is not among them, or a message after it may have been removed
     */
    Optional<ScanPage> scanRecent(ChannelPattern pattern, ShardPosition from, int eventsMax, int bytesMax);

    /**
     * Like {@link #scanRecent}, for a subscriber that was attached before the messages after the position were stored.
     * It includes trimmed and superseded messages within their {@link RemovalGrace}.
     */
    Optional<ScanPage> scanLive(ChannelPattern pattern, ShardPosition from, int eventsMax, int bytesMax);

    /**
     * Counts the readable matching messages after a position from the index, without reading the log. A long
     * backlog may include expired ones. May wait for the disk.
     *
     * @param runsMax bounds the work; continue at {@link Count#next}
     */
    Count count(ChannelPattern pattern, ShardPosition from, int runsMax);

    /** Tells a listener of new matching messages from now on. Does not block. */
    Watch watch(ChannelPattern pattern, Listener listener);

    /**
     * The result of {@link #count}.
     *
     * @param oldestMillis log time of the first counted message; 0 if there is none
     * @param next the position through which messages were counted
     * @param atEnd whether that is the end of the log
     */
    record Count(long messages, long oldestMillis, ShardPosition next, boolean atEnd) {}

    /** Called on the apply thread, which it must not block. */
    interface Listener {

        /** A scan now finds more matching messages. */
        void appended();

        /**
         * Messages of a matching channel were deleted or superseded, so copies from earlier scans are outdated.
         *
         * @param lastSerial inclusive
         */
        default void removed(String channel, long firstSerial, long lastSerial) {}

        /** The watch has ended: the replica stopped, fell behind, began an epoch, imported or loaded a snapshot. */
        void lost();
    }

    /** A running watch. */
    interface Watch extends AutoCloseable {

        @Override
        void close();
    }
}
