/**
 * The format of one segment file, and how it is read. Start with {@code Frame}. Any thread may read a {@code Segment};
 * a {@code SegmentScan} belongs to the thread that made it.
 */
@NullMarked
package dev.skein.replication.nodelog.segment;

import org.jspecify.annotations.NullMarked;
