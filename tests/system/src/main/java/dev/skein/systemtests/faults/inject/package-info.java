/**
 * Faults of processes, networks, clocks and clients. Each runs on its own thread. Start reading with
 * {@link dev.skein.systemtests.faults.inject.Faults}, which creates every kind of fault.
 */
@NullMarked
package dev.skein.systemtests.faults.inject;

import org.jspecify.annotations.NullMarked;
