/**
 * The soak run: all features together for hours. {@code SoakRun} injects the faults and takes samples on the calling
 * thread. Traffic runs on timers, and reports to the thread-safe {@code Ledger}.
 */
@NullMarked
package dev.skein.systemtests.faults.soak;

import org.jspecify.annotations.NullMarked;
