package dev.skein.server.messaging.summary;

import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.Summary;
import dev.skein.proto.client.v1.SummaryOptions;
import org.jspecify.annotations.Nullable;

/** One subscription's place in its channel's summaries. Owned by the subscription's loop. */
public final class SummaryCursor {
    private final Summariser summariser;
    private final SummaryOptions options;
    private final ViewerCounts.@Nullable Viewer viewer;
    private long taken = Summariser.NO_ROUND;
    private @Nullable SharedSummary viewersTaken;

    /**
     * @param options with the user filled in and checked
     * @param viewer counts the subscription until {@link #close}
     */
    public SummaryCursor(Summariser summariser, SummaryOptions options, ViewerCounts.@Nullable Viewer viewer) {
        this.summariser = summariser;
        this.options = options;
        this.viewer = viewer;
    }

    public void close() {
        if (viewer != null) {
            viewer.leave();
        }
    }

    /** The count of viewers, if it has changed since the last call. */
    public @Nullable SharedSummary takeViewers() {
        SharedSummary latest = viewer == null ? null : viewer.everywhere();
        if (latest == viewersTaken) {
            return null;
        }
        viewersTaken = latest;
        return latest;
    }

    /** Only moves a subscription's position, over messages that were left out. */
    public static SharedSummary progress(long epoch, long serial) {
        return new SharedSummary(Summary.newBuilder()
                .setPosition(Position.newBuilder().setEpoch(epoch).setSerial(serial)));
    }

    /** Whether a subscription skips to the end instead of reading so many serials from disk. */
    public boolean skips(long behind) {
        return options.getBehindMax() != 0 && Long.compareUnsigned(behind, options.getBehindMax()) > 0 && behind > 0;
    }

    /**
     * The next summary for a subscription that has sent everything up to a position, if there is one. A summary never
     * overtakes the messages that it is about.
     *
     * @param allowed the last serial whose reactions its totals may include
     */
    public @Nullable SharedSummary take(long epoch, long serial, long allowed) {
        for (Round round = summariser.after(taken, epoch); round != null; round = summariser.after(taken, epoch)) {
            if (round.serial > serial || round.totalsSerial() > allowed) {
                return null;
            }
            taken = round.number;
            SharedSummary summary =
                    options.getEveryChange() ? round.forEveryChange() : round.forUser(options.getUser());
            if (summary != null) {
                return summary;
            }
        }
        return null;
    }
}
