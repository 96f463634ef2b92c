/**
 * Runs the server in a class loader of its own; not API. Callers serialize their calls. Start with {@link
 * dev.skein.testkit.internal.ServerClassLoader}.
 */
@NullMarked
package dev.skein.testkit.internal;

import org.jspecify.annotations.NullMarked;
