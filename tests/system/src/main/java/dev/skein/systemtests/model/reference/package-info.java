/**
 * The reference model: what each reader may see, in memory and with the JDK alone. The trial's thread changes it, and
 * readers use it only between changes. Start with {@code Model}.
 */
@NullMarked
package dev.skein.systemtests.model.reference;

import org.jspecify.annotations.NullMarked;
