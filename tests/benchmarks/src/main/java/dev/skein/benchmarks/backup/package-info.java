/** The workload {@code backup}: chat is replayed, backed up, and restored into another cluster. */
@NullMarked
package dev.skein.benchmarks.backup;

import org.jspecify.annotations.NullMarked;
