package dev.skein.systemtests.faults.result;

import dev.skein.systemtests.faults.plan.FaultPlan;
import java.io.IOException;
import java.nio.file.Path;

/** The result of a scenario that has a run of its own. */
public interface RunReport {
    FaultPlan plan();

    boolean isClean();

    /** For people. */
    String table();

    void writeJson(Path file) throws IOException;
}
