/**
 * Topology changes under load: nodes, regions and gateways come and go, and publishers move. Each change is measured
 * against its targets. Start at {@link dev.skein.systemtests.faults.change.Changes}. The conductor's thread makes the
 * change, and one more thread injects faults meanwhile.
 */
@NullMarked
package dev.skein.systemtests.faults.change;

import org.jspecify.annotations.NullMarked;
