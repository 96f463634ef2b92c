/**
 * Data directories written by releases, and the program that writes them. Start at {@link FixtureWriter}. The code uses
 * only released APIs, so that it also runs on the classes of an earlier release. Single-threaded.
 */
@NullMarked
package dev.skein.compatibility.stored;

import org.jspecify.annotations.NullMarked;
