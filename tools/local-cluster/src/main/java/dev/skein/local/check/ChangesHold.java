package dev.skein.local.check;

import dev.skein.local.history.History;
import java.util.List;
import java.util.Set;

/** Checks the promises about adding, moving and removing nodes and regions. */
public final class ChangesHold {

    /** Clients whose publishes fail by design: conditional ones, and those with a very short timeout. */
    private static final Set<String> MAY_FAIL = Set.of("race", "impatient");

    private ChangesHold() {}

    /** Every ordinary publish that was under way during a change is acknowledged. */
    public static Verdict noPublishFails(History history, List<Trouble> changes) {
        Finding finding = new Finding(Promise.CHANGE_FAILS_NOTHING, "publishes during changes");
        history.publishes(publish -> {
            long end = Math.max(publish.invokedNanos(), publish.returnedNanos());
            if (!MAY_FAIL.contains(history.client(publish.client()).role())
                    && Trouble.anyBetween(changes, publish.invokedNanos(), end)) {
                finding.looked();
                if (!publish.isAcknowledged()) {
                    finding.broken(
                            "message %d from %s on %s ended as %s",
                            publish.id(),
                            history.client(publish.client()).region(),
                            history.channelName(publish.channel()),
                            publish.outcome());
                }
            }
        });
        return finding.verdict();
    }

    /** Every measurement is within its limit. */
    public static Verdict targetsMet(List<Target> targets) {
        Finding finding = new Finding(Promise.CHANGE_MEETS_TARGETS, "measurements");
        for (Target target : targets) {
            finding.looked();
            if (!target.isMet()) {
                finding.broken("%s", target);
            }
        }
        return finding.verdict();
    }
}
