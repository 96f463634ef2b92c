/**
 * JRaft's queues without a thread for each. JRaft hands every step of a group to a queue of the LMAX Disruptor, which has a thread of its own: four
 * for a replica, and on a node with many replicas most of the time goes into waking them up. These types have the names that JRaft was
 * compiled against, as far as it uses them, and run its handlers on threads that all groups share. The Disruptor's own jar is excluded from the build.
 *
 * <p>Start at {@link com.lmax.disruptor.dsl.Disruptor}; {@link com.lmax.disruptor.RingBuffer} is the queue.
 */
@NullMarked
package com.lmax.disruptor;

import org.jspecify.annotations.NullMarked;
