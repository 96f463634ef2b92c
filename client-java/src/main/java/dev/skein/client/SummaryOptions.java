package dev.skein.client;

import dev.skein.core.Checks;

/**
 * How a subscription is summarised. Immutable.
 *
 * @param user whose reactions and read markers to report; empty: those of the token's user, if any
 * @param everyChange whether all reactions, read markers and ephemeral messages are delivered too. Summaries then
 *     report only removals and expiry
 * @param behindMax the subscription skips to the channel's end, with {@link GapCause#SKIPPED}, instead of reading more
 *     serials than this from disk; 0: never
 * @param countViewers whether the subscription counts as a viewer. With the permission {@code presence}, it also gets
 *     {@link Summary#viewers}
 */
public record SummaryOptions(String user, boolean everyChange, long behindMax, boolean countViewers) {

    public SummaryOptions {
        Args.wellFormed("user", user);
        Checks.check(behindMax >= 0, "behindMax", behindMax, "0 or more");
    }

    /** Totals in place of reactions, and nothing is skipped. */
    public static SummaryOptions defaults() {
        return new SummaryOptions("", false, 0, false);
    }

    /** As this user sees the channel. Only a service may name another user. */
    public SummaryOptions withUser(String viewer) {
        return new SummaryOptions(viewer, everyChange, behindMax, countViewers);
    }

    /** Leaves no message out. */
    public SummaryOptions withEveryChange() {
        return new SummaryOptions(user, true, behindMax, countViewers);
    }

    /** Skips a backlog of more than so many serials. */
    public SummaryOptions withBehindMax(long serials) {
        return new SummaryOptions(user, everyChange, serials, countViewers);
    }

    /** Takes part in the count of viewers. */
    public SummaryOptions withViewers() {
        return new SummaryOptions(user, everyChange, behindMax, true);
    }
}
