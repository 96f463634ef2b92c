package dev.skein.replication;

import java.util.OptionalLong;

/**
 * Which messages to read.
 *
 * @param channel full name, {@code namespace:name}
 * @param fromSerial first serial wanted; ignored when {@code sinceMillis} is present
 * @param backward descending from {@code fromSerial}
 * @param messagesMax messages at most, at least 1
 * @param bytesMax bytes of message bodies at most; one message is returned even if it is larger
 * @param sinceMillis start at the first message whose log time isn't before this
 * @param logBytesMax a page that has a message ends when entries of so many bytes were looked through for it, which hold other channels' messages too. A wish: another node's replica
 *     isn't told
 * @param window if not 0, a forward read starts earlier by as many readable messages as are missing among so many
 *     serials from {@code fromSerial} on. Nodes below feature level 7 ignore it
 */
public record ChannelQuery(
        String channel,
        long fromSerial,
        boolean backward,
        int messagesMax,
        long bytesMax,
        OptionalLong sinceMillis,
        long logBytesMax,
        long window) {

    /** The {@code fromSerial} of a backward read that starts at the end of its channel. */
    public static final long NEWEST = Long.MAX_VALUE;

    /** For a page that is filled however much of the log that takes. */
    public ChannelQuery(
            String channel,
            long fromSerial,
            boolean backward,
            int messagesMax,
            long bytesMax,
            OptionalLong sinceMillis) {
        this(channel, fromSerial, backward, messagesMax, bytesMax, sinceMillis, Long.MAX_VALUE, 0);
    }

    /** Ascending from a serial. */
    public static ChannelQuery forward(String channel, long fromSerial, int messagesMax, long bytesMax) {
        return new ChannelQuery(channel, fromSerial, false, messagesMax, bytesMax, OptionalLong.empty());
    }

    /** The same with another {@link #logBytesMax}. */
    public ChannelQuery withinLogBytes(long max) {
        return new ChannelQuery(channel, fromSerial, backward, messagesMax, bytesMax, sinceMillis, max, window);
    }

    /** The same, but a forward read starts no earlier than a serial. */
    public ChannelQuery notBefore(long serial) {
        long from = backward ? fromSerial : Math.max(fromSerial, serial);
        return new ChannelQuery(channel, from, backward, messagesMax, bytesMax, sinceMillis, logBytesMax, window);
    }

    /** The same with another {@link #window}. */
    public ChannelQuery withWindow(long serials) {
        return new ChannelQuery(
                channel, fromSerial, backward, messagesMax, bytesMax, sinceMillis, logBytesMax, serials);
    }
}
