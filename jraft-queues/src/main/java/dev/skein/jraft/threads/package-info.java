/**
 * The threads on which all Raft groups of the process take their steps: {@link dev.skein.jraft.threads.RaftThreads}.
 */
@NullMarked
package dev.skein.jraft.threads;

import org.jspecify.annotations.NullMarked;
