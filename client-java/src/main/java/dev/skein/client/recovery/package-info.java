/** Forced recovery from the permanent loss of a quorum. Start at {@link Recovery}. */
@NullMarked
package dev.skein.client.recovery;

import org.jspecify.annotations.NullMarked;
