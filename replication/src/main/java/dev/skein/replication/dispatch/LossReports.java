package dev.skein.replication.dispatch;

import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.replication.v1.ChannelLoss;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.replication.consumer.GroupSpec;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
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

    /** One channel's loss. */
    static final class Report {
        /** Follows the stored loss while the report waits for a worker. */
        ChannelLoss loss;

        int attempts;

        /** The channel's queue when the loss was read, if it had one. */
        private final @Nullable ChannelQueue channel;

        private boolean queued;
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
    private long lost;
    private boolean clearingUnlisted;

    LossReports(GroupSpec spec, GroupLog log, Window window, Commits commits) {
        this.spec = spec;
        this.log = log;
        this.window = window;
        this.commits = commits;
    }

    /** Reads new losses. Call it before leasing; it costs nothing if there are none. */
    void poll() {
        ConsumerProgress header = log.header();
        boolean grown = header.getLost() != lost;
        lost = header.getLost();
        if (header.getLostChannels() > 0 && (grown || hasUnread(header))) {
            log.losses().forEach(this::add);
        }
        if (header.getLostUnlisted() > 0 && !clearingUnlisted) {
            LOG.warn(
                    "group {}: retention removed {} more messages before they were consumed; "
                            + "too many channels have a gap to report them to a worker",
                    spec.name(),
                    header.getLostUnlisted());
            clearingUnlisted = true;
            for (ChannelQueue channel : List.copyOf(window.rows.all())) {
                window.removed(channel.name, 1, log.firstSerial(channel.name) - 1);
            }
            commits.request().setReportedUnlisted(header.getLostUnlisted());
            commits.whenStored(() -> clearingUnlisted = false);
        }
    }

    private void add(ChannelLoss loss) {
        Report report = reports.get(loss.getChannel());
        if (report == null) {
            report = new Report(loss, window.rows.get(loss.getChannel()));
            reports.put(loss.getChannel(), report);
            giveBack(report);
        } else if (report.queued) {
            report.loss = loss;
        }
        window.removed(loss.getChannel(), loss.getFirstSerial(), loss.getLastSerial());
    }

    private boolean hasUnread(ConsumerProgress header) {
        return header.getLostChannels() > reports.size();
    }

    boolean hasWaiting() {
        return !waiting.isEmpty() || hasUnread(log.header());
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
                continue;
            }
            report.queued = false;
            if (report.firstSerial() <= report.loss.getLastSerial()) {
                return report;
            }
            acknowledge(report);
        }
        return null;
    }

    void giveBack(Report report) {
        report.queued = true;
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
