/**
 * Text that people type and read: durations, sizes, file encodings and escaping. The configuration file and the command
 * line share these classes, so that a spelling means the same in both. Stateless.
 */
@NullMarked
package dev.skein.core.text;

import org.jspecify.annotations.NullMarked;
