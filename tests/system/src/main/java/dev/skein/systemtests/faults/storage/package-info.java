/**
 * Faults of disks and stored files: corruption, stalls, full disks and power cuts. Each runs on its own thread. Start
 * reading with {@link dev.skein.systemtests.faults.storage.StorageFault}.
 */
@NullMarked
package dev.skein.systemtests.faults.storage;

import org.jspecify.annotations.NullMarked;
