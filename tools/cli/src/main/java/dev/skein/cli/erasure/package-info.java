/**
 * The {@code --wait} option of the commands that delete.
 */
@NullMarked
package dev.skein.cli.erasure;

import org.jspecify.annotations.NullMarked;
