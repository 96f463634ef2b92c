/**
 * Lists the names that programs and operators depend on, by asking the product for them. Start at {@link ApiLists}. The
 * code uses only released APIs, so that it also runs on the classes of an earlier release. Single-threaded.
 */
@NullMarked
package dev.skein.compatibility.api;

import org.jspecify.annotations.NullMarked;
