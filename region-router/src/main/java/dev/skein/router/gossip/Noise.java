package dev.skein.router.gossip;

import dev.skein.proto.gossip.v1.MeasuredRtt;
import dev.skein.proto.gossip.v1.MemberRecord;
import java.util.List;

/** Tells the jitter of an idle node's measurements from changes that other nodes should learn of soon. */
final class Noise {

    private static final int LOAD_POINTS = 5;
    private static final double RSS_SHARE = 0.1;
    private static final double DISK_SHARE = 0.01;
    private static final double RTT_SHARE = 0.1;
    private static final long RTT_MICROS = 2_000;

    private Noise() {}

    /** Whether two records differ only a little in load, memory, free disk space and round trips, and in nothing else. */
    static boolean explains(MemberRecord told, MemberRecord now) {
        return Math.abs(told.getLoadPercent() - now.getLoadPercent()) < LOAD_POINTS
                && isNear(told.getRssBytes(), now.getRssBytes(), RSS_SHARE)
                && isNear(told.getVitals().getDiskFreeBytes(), now.getVitals().getDiskFreeBytes(), DISK_SHARE)
                && areNear(told.getRttsList(), now.getRttsList())
                && withoutMeasurements(told).equals(withoutMeasurements(now));
    }

    private static boolean areNear(List<MeasuredRtt> told, List<MeasuredRtt> now) {
        if (told.size() != now.size()) {
            return false;
        }
        for (int i = 0; i < told.size(); i++) {
            long before = told.get(i).getSmoothedMicros();
            long after = now.get(i).getSmoothedMicros();
            boolean near = Math.abs(before - after) <= RTT_MICROS || isNear(before, after, RTT_SHARE);
            if (!near || !told.get(i).getRegion().equals(now.get(i).getRegion())) {
                return false;
            }
        }
        return true;
    }

    private static boolean isNear(long before, long after, double share) {
        return Math.abs(before - after) <= before * share;
    }

    private static MemberRecord withoutMeasurements(MemberRecord record) {
        return record.toBuilder()
                .clearLoadPercent()
                .clearRssBytes()
                .clearRtts()
                .setVitals(record.getVitals().toBuilder().clearDiskFreeBytes())
                .build();
    }
}
