/**
 * How a new or wiped replica gets the entries that its snapshot skipped.
 *
 * <p>Start at {@code Backfiller}, of which a node has one, and {@code ShardBackfill}, of which each replica has one.
 * Requests are made on the node's backfill threads. Fetched entries are stored on the links' disk threads.
 */
@NullMarked
package dev.skein.replication.catchup;

import org.jspecify.annotations.NullMarked;
