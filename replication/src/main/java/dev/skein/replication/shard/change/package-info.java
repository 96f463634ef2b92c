/**
 * Edits, appends, reactions and read markers. Each is an ordinary message whose posting has a label. The tables here  *
 * are derived from the labels of the readable messages, so no snapshot or backup holds them. Start at {@link  *
 * dev.skein.replication.shard.change.ChangeApplier}. The apply thread writes them, and readers use a view.
 */
@NullMarked
package dev.skein.replication.shard.change;

import org.jspecify.annotations.NullMarked;
