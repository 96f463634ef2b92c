/** The command line and the smallest clusters, as a new user meets them. */
@NullMarked
package dev.skein.systemtests.cli;

import org.jspecify.annotations.NullMarked;
