/**
 * Kafka and NATS as benchmark targets. The thread that runs a workload owns the servers. Start reading with
 * {@link dev.skein.benchmarks.peers.KafkaTarget}.
 */
@NullMarked
package dev.skein.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
