package dev.skein.replication.dispatch;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.replication.v1.ChannelLoss;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.replication.consumer.GroupSpec;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells workers of messages that retention removed before they were done. Apply records each loss, and it stays stored
 * until a worker has acknowledged its gap.
 */
final class LossReports {

    private static final Logger LOG = LoggerFactory.getLogger(LossReports.class);

    /** Losses in memory. With more than these, a channel's gap may follow its later messages. */
    private static final int REPORTS_MAX = 16_384;

    /** One channel's loss. */
    static final class Report {
        final ChannelLoss loss;
        int attempts;

        /** The channel's queue when the loss was read, if it had one. */
        private final @Nullable ChannelQueue channel;

        private boolean acknowledged;

        private Report(ChannelLoss loss, @Nullable ChannelQueue channel) {
            this.loss = loss;
            this.channel = channel;
        }

        /** Leaves out messages that were in flight when they were removed, and were acknowledged after all. */
        private long firstSerial() {
            long first = loss.getFirstSerial();
            return channel != null && channel.acknowledgedFrom <= first
                    ? Math.max(first, channel.acknowledgedThrough + 1)
                    : first;
        }

        HistoryGap gap() {
            return HistoryGap.newBuilder()
                    .setFirstSerial(firstSerial())
                    .setLastSerial(loss.getLastSerial())
                    .setCause(GapCause.GAP_CAUSE_RETENTION)
                    .build();
        }
    }

    private final GroupSpec spec;
    private final GroupLog log;
    private final Window window;
    private final Commits commits;
    private final Map<String, Report> reports = new HashMap<>();
    private final ArrayDeque<Report> waiting = new ArrayDeque<>();
    private boolean clearingUnlisted;

    LossReports(GroupSpec spec, GroupLog log, Window window, Commits commits) {
        this.spec = spec;
        this.log = log;
        this.window = window;
        this.commits = commits;
    }

    /** Reads new losses. Costs nothing if there are none. */
    void poll() {
        ConsumerProgress header = log.header();
        if (header.getLostChannels() > reports.size() && reports.size() < REPORTS_MAX) {
            log.losses(REPORTS_MAX).forEach(this::add);
        }
        if (header.getLostUnlisted() > 0 && !clearingUnlisted) {
            LOG.warn(
                    "group {}: retention removed {} more messages before they were consumed; "
                            + "too many channels have a gap to report them to a worker",
                    spec.name(),
                    header.getLostUnlisted());
            clearingUnlisted = true;
            commits.request().setReportedUnlisted(header.getLostUnlisted());
            commits.whenStored(() -> clearingUnlisted = false);
        }
    }

    private void add(ChannelLoss loss) {
        if (!reports.containsKey(loss.getChannel())) {
            Report report = new Report(loss, window.rows.get(loss.getChannel()));
            reports.put(loss.getChannel(), report);
            waiting.add(report);
            window.removed(loss.getChannel(), loss.getFirstSerial(), loss.getLastSerial());
        }
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Whether the channel's messages must wait for its gap. */
    boolean blocks(ChannelQueue channel) {
        Report report = spec.ordered() && !reports.isEmpty() ? reports.get(channel.name) : null;
        return report != null && !report.acknowledged;
    }

    /** The next gap to lease. In an ordered group it waits for the earlier messages of its channel. */
    @Nullable
    Report next() {
        for (int left = waiting.size(); left > 0; left--) {
            Report report = waiting.remove();
            ChannelQueue channel = window.rows.get(report.loss.getChannel());
            Slot first = spec.ordered() && channel != null ? channel.first : null;
            if (first != null && first.state == Slot.State.LEASED) {
                waiting.add(report);
            } else if (report.firstSerial() > report.loss.getLastSerial()) {
                acknowledge(report);
            } else {
                return report;
            }
        }
        return null;
    }

    void giveBack(Report report) {
        waiting.add(report);
    }

    void acknowledge(Report report) {
        report.acknowledged = true;
        commits.request().addReported(report.loss);
        commits.whenStored(() -> reports.remove(report.loss.getChannel()));
        ChannelQueue channel = window.rows.get(report.loss.getChannel());
        if (channel != null) {
            window.offer(channel);
        }
    }
}
