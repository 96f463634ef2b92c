/** The command {@code skein recover}. */
@NullMarked
package dev.skein.cli.recovery;

import org.jspecify.annotations.NullMarked;
