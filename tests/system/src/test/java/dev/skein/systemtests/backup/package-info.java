/** Backups and restores between clusters of different shapes. */
@NullMarked
package dev.skein.systemtests.backup;

import org.jspecify.annotations.NullMarked;
