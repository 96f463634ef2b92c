/**
 * A worker of a consumer group. Start at {@link RunningWorker}.
 *
 * <p>{@link DeliveryQueue} decides which delivery is handled next. Handler threads and the client's loop share it under
 * its lock, so that a message needs no round trip through the loop. {@link WorkerConnection} and its {@link
 * WorkerStream}s belong to the loop.
 */
@NullMarked
package dev.skein.client.internal.consumer;

import org.jspecify.annotations.NullMarked;
