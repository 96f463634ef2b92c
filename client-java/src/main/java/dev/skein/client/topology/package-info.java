/** Adding and removing regions while the cluster runs. Start at {@link Regions}. */
@NullMarked
package dev.skein.client.topology;

import org.jspecify.annotations.NullMarked;
