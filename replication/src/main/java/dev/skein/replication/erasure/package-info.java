/**
 * Physical erasure: removes the bytes of messages that can no longer be read from this node's log.
 *
 * <p>Start at {@code NodeEraser}. It runs {@code ErasurePass}es on the thread {@code skein-NODE-erase}, which owns the
 * state of this package. A pass first has each replica redact its entries ({@code ReplicaErasure}), and then overwrites
 * the log's dead records. {@code RedactedCopies} and {@code ErasableReplica} redact what is fetched from other nodes.
 */
@NullMarked
package dev.skein.replication.erasure;

import org.jspecify.annotations.NullMarked;
