package dev.skein.client.internal.backup;

import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.proto.replication.v1.ShardSummary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The channels that a later history lacks. It has either forgotten them with all their messages, or never had them. It
 * records only the highest serial and the newest time of what it has forgotten, so it never had a message beyond those.
 */
final class ForgottenChannels {

    private ForgottenChannels() {}

    /**
     * By channel, the last serial that the later history may have had. Empty if it has forgotten nothing.
     *
     * @param earlier the shard's files that precede the later history, oldest first
     * @param later the newest file of that history
     */
    static Map<String, Long> lastSerials(List<ShardFile> earlier, ShardFile later) {
        ShardFile last = earlier.get(earlier.size() - 1);
        ShardSummary summary = later.forEachChannel(channel -> {});
        if (summary.getSerialFloor() == 0 || !summary.getEpochsList().contains(last.epoch())) {
            return Map.of();
        }
        Map<String, Long> serials = new HashMap<>();
        try (ChannelCursor cursor = new ChannelCursor(Optional.of(later))) {
            last.forEachChannel(old -> {
                if (old.getLastSerial() > 0
                        && cursor.find(old.getChannelBytes()).isEmpty()) {
                    serials.put(old.getChannel(), Math.min(old.getLastSerial(), summary.getSerialFloor()));
                }
            });
        }
        List<ShardFile> newer = ShardHistory.chain(earlier, earlier.size() - 1).stream()
                .filter(file -> !serials.isEmpty() && file.record().getTimeMs() > summary.getFloorTimeMs())
                .toList();
        ShardFile.forEachRun(newer, run -> {
            if (run.getTimeMs() > summary.getFloorTimeMs()) {
                serials.computeIfPresent(
                        run.getChannel(), (name, serial) -> Math.min(serial, run.getFirstSerial() - 1));
            }
        });
        return serials;
    }
}
