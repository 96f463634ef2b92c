/**
 * Everything that touches JRaft; docs/jraft.md lists what is changed in it and why. This package has what its children
 * share: the names of groups and peers, and the peers' response times. All of it is thread-safe.
 *
 * <p>Start with {@code adapter} (a JRaft node as a {@code ShardLog}). It uses {@code storage} (log, term and vote),
 * {@code rpc} (requests), {@code stream} (connections), {@code timer} and {@code patch} (changed behaviour).
 */
@NullMarked
package dev.skein.replication.jraft;

import org.jspecify.annotations.NullMarked;
