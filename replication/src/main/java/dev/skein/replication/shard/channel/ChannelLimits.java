package dev.skein.replication.shard.channel;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.shard.row.Progress;

/**
 * What a policy lets one channel keep. Apply and the leader's scan decide by the same rules. 0 means no limit.
 *
 * @param messagesMax messages that stay at least
 * @param bytesMax bytes of bodies that stay at least
 * @param idleMillis after its last message, a channel that retains nothing is forgotten
 */
public record ChannelLimits(long messagesMax, long bytesMax, long idleMillis) {

    public static ChannelLimits of(ShardPolicy policy) {
        var retention = policy.getRetention();
        return new ChannelLimits(
                retention.getMessagesPerChannel(),
                retention.getBytesPerChannel(),
                retention.getForgetChannelsAfterMs());
    }

    /** Whether entries may have become needless anywhere in the log, and not only at its beginning. */
    public static boolean thinsLog(Progress progress) {
        return progress.hasGaps || of(progress.policy).trims() || restoredAgeMillis(progress) > 0;
    }

    /**
     * The age at which restored runs are trimmed channel by channel; 0 if they are not. The log has them in no order of
     * time, so trimming in log order would keep them too long.
     */
    public static long restoredAgeMillis(Progress progress) {
        return progress.importedSerial > 0 && progress.hasLevel(FeatureLevel.COMBINED)
                ? Math.max(0, progress.policy.getRetention().getAgeMs())
                : 0;
    }

    /** Whether there is a limit by count or bytes. */
    public boolean trims() {
        return messagesMax != 0 || bytesMax != 0;
    }

    public boolean isExceeded(ChannelHead head) {
        return isOver(head.lastSerial - head.firstSerial + 1, messagesMax) || isOver(head.bytes, bytesMax);
    }

    /** Whether enough stays without the channel's oldest run, if all retained messages count. */
    boolean isSurplus(ChannelHead head, Run oldest) {
        return isReached(head.lastSerial - oldest.lastSerial(), head.bytes - oldest.bytes());
    }

    boolean isReached(long messagesLeft, long bytesLeft) {
        return (messagesMax > 0 && messagesLeft >= messagesMax) || (bytesMax > 0 && bytesLeft >= bytesMax);
    }

    /** Whether the head may be forgotten. In an empty channel, the last message trimmed is the last one published. */
    public boolean isIdle(ChannelHead head, long nowMillis) {
        return idleMillis > 0 && head.exists() && head.isEmpty() && nowMillis - head.trimmedTime >= idleMillis;
    }

    private static boolean isOver(long amount, long max) {
        return max > 0 && amount > max;
    }
}
