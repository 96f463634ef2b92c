package dev.skein.replication.shard;

import dev.skein.replication.shard.channel.Run;

/** Tells a {@link ChannelBacklog} when to scan for restored messages that have expired. */
final class RestoredExpiry {

    private static final long PAUSE_MILLIS_MIN = 5_000;

    /** A scan reads the index of every channel, so a pause of so many times its duration follows. */
    private static final int REST = 10;

    private long ageMillis;
    private long importedSerial;
    private long scanStartedMillis;

    /** Of the oldest restored run that was seen since the last scan began; 0 if a scan must find out. */
    private long oldestMillis;

    void follow(long presentAgeMillis, long presentImportedSerial) {
        oldestMillis = presentAgeMillis == ageMillis && presentImportedSerial == importedSerial ? oldestMillis : 0;
        ageMillis = presentAgeMillis;
        importedSerial = presentImportedSerial;
    }

    boolean isActive() {
        return ageMillis > 0;
    }

    boolean isScanDue(long nowMillis, long scanEndedMillis) {
        return isActive()
                && nowMillis - oldestMillis > ageMillis
                && nowMillis - scanEndedMillis
                        >= Math.max(PAUSE_MILLIS_MIN, REST * (scanEndedMillis - scanStartedMillis));
    }

    void scanStarts(long nowMillis) {
        scanStartedMillis = nowMillis;
        oldestMillis = Long.MAX_VALUE;
    }

    /** Whether a channel's oldest run is due. If it will be later, a scan follows then. */
    boolean isDue(Run oldest, long nowMillis) {
        if (!isActive() || !oldest.isRestored(importedSerial)) {
            return false;
        }
        boolean expired = nowMillis - oldest.timeMillis() > ageMillis;
        oldestMillis = expired ? oldestMillis : Math.min(oldestMillis, oldest.timeMillis());
        return expired;
    }
}
