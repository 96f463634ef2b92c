package dev.skein.benchmarks.age;

import dev.skein.local.process.Progress;
import java.nio.file.Path;

/**
 * What a part works with.
 *
 * @param directory empty, and the part's own
 */
record Run(AgePlan plan, Path directory, AgeReport report, Progress progress) {

    void say(String line) {
        progress.say("  " + line);
    }

    /** Reports a finding, if its part was asked for. */
    void found(Finding finding) {
        if (plan.has(finding.part())) {
            say(finding.measure() + ": " + finding.measured() + ": "
                    + finding.verdict().word());
            report.add(finding);
        }
    }
}
