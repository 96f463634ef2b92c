package dev.skein.systemtests;

import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.Suite;

/**
 * Runs the tests that publish at a fixed rate, one after another. Each needs about one core and does not slow down on a
 * busy machine, so two of them at once can overload two cores. The pom excludes these classes from running separately.
 */
@Suite
@SelectClasses(
        names = {
            "dev.skein.systemtests.faults.PowerCutSystemTest",
            "dev.skein.systemtests.faults.FaultsSystemTest",
            "dev.skein.systemtests.drill.DrillSystemTest"
        })
class ConstantTrafficSystemTest {}
