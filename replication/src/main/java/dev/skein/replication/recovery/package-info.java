/**
 * Forced recovery from a lost quorum. Start reading at {@link dev.skein.replication.recovery.Coordinator}, which runs on
 * the node that was asked and calls every survivor's {@link dev.skein.replication.recovery.SurvivorService}.
 *
 * <p>A recovery has a thread of its own and blocks it for the network. What it asks of a survivor runs on that node's
 * host thread.
 */
@NullMarked
package dev.skein.replication.recovery;

import org.jspecify.annotations.NullMarked;
