/**
 * The node log on segment files: writing, recovery, reclaiming space and repair. Start with {@code SegmentedNodeLog},
 * then {@code LogWriter}. The parent package lists the threads.
 */
@NullMarked
package dev.skein.replication.nodelog.segmented;

import org.jspecify.annotations.NullMarked;
