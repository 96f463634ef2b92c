/**
 * Every way in which a message leaves a node, each compared with the reference model. Reads run in parallel while the
 * model does not change. Start with {@code Readers}.
 */
@NullMarked
package dev.skein.systemtests.model.readers;

import org.jspecify.annotations.NullMarked;
