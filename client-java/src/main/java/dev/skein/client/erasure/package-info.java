/**
 * Waiting until deleted and expired messages have left the files of every node. Start at {@link Erasure}.
 */
@NullMarked
package dev.skein.client.erasure;

import org.jspecify.annotations.NullMarked;
