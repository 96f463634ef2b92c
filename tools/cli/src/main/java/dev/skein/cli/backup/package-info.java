/** {@code skein backup}: creates, verifies and restores backups with the Java client. */
@NullMarked
package dev.skein.cli.backup;

import org.jspecify.annotations.NullMarked;
