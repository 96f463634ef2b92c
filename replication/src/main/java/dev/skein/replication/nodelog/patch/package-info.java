/**
 * Overwriting parts of segments in place, safely across a crash. Start with {@code PatchJournal}. Used by one thread at
 * a time.
 */
@NullMarked
package dev.skein.replication.nodelog.patch;

import org.jspecify.annotations.NullMarked;
