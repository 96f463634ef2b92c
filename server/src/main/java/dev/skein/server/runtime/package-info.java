/**
 * The threads, gRPC ports and outgoing connections that all parts of a node share. Thread-safe once built. Start with
 * {@code EventLoops}.
 *
 * <p>The threads of a node, with their number and work. N is half the processors, at least one; NODE is its id.
 *
 * <ul>
 *   <li>{@code skein-io-NODE} (N): gRPC sessions, publish lanes, channel tails. Blocks on nothing.
 *   <li>{@code skein-peers-NODE} (N): connections between nodes. Blocks on nothing.
 *   <li>{@code skein-edge-NODE} (N): gateway sessions. Blocks on nothing.
 *   <li>{@code skein-accept-NODE, skein-edge-accept-NODE} (1 each): new connections. Blocks on nothing.
 *   <li>{@code skein-grpc-NODE} (4): unary calls, TLS handshakes. Blocks on nothing.
 *   <li>{@code raft-*} (one per processor, more while blocked): proposals, apply, reads of all groups. Blocks on disk,
 *       group locks.
 *   <li>{@code raft-election-timer, raft-heartbeat*} (2, 2): timers and heartbeats of all groups. Blocks on group
 *       locks.
 *   <li>{@code raft-response-*} (up to 8, more while blocked): responses to votes, reads and snapshots. Blocks on disk,
 *       group locks.
 *   <li>{@code JRaft-*} (on demand): JRaft's closures. Blocks on nothing.
 *   <li>{@code NODE-link-{timer,control,install,disk}} (up to 1, 4, 4, 2): pings; votes; snapshots; entry fetches.
 *       Blocks on disk.
 *   <li>{@code nodelog-{writer,floor,maintenance}} (1 each): group commit; durable floor; reclaiming. Blocks on disk.
 *   <li>{@code store-reader} (one per processor, at least 2): history reads. Blocks on disk.
 *   <li>{@code skein-NODE-{host,join,fetch}} (1 each): starting, registering and deleting replicas. Blocks on disk,
 *       network.
 *   <li>{@code skein-NODE-{snapshot,index}} (N / 2 each, at least one): snapshots; sorting postings. Blocks on disk.
 *   <li>{@code skein-NODE-{store,scrub,mend}} (1 each): compaction; scrubbing; repair. Blocks on disk, network.
 *   <li>{@code skein-NODE-{erase,recovery,balance}} (up to 1 each): erasure; a forced recovery; the balancer. Blocks on
 *       disk, network.
 *   <li>{@code skein-NODE-backfill, snapshot-download} (up to 4 each): catching up. Blocks on disk, network.
 *   <li>{@code skein-NODE-{disk,linger}} (1 each): disk watchdog; delayed proposals. Blocks on nothing.
 *   <li>{@code disk-probe, skein-NODE-giveup} (1 each): test writes; handover on a stall. Blocks on disk, group locks.
 *   <li>{@code skein-house-NODE, skein-router-NODE} (1 each): periodic work; gossip. Blocks on nothing.
 *   <li>{@code skein-admin-NODE, skein-tls-*, skein-jwks} (2, 2, one per URL): dumps, reloading keys. Blocks on disk,
 *       network.
 *   <li>{@code skein-call} (virtual, one per call): admin calls, pulls of the audit log. Blocks on other nodes.
 *   <li>{@code skein-warm-up} (virtual, after a restart): watches the JIT compilers. Blocks on time.
 *   <li>{@code skein-connect-NODE} (up to 8): DNS, outgoing handshakes. Blocks on network.
 *   <li>{@code skein-audit-NODE, skein-export-NODE} (1, 2): the audit files; reading for backups. Blocks on disk.
 *   <li>{@code skein-metrics, skein-metrics-collect} (1 each): the metrics port. Blocks on collecting.
 *   <li>{@code skein-dispatch-NODE} (N, at least 2): consumer groups. Blocks on disk.
 *   <li>{@code skein-letters-NODE} (up to 4): removal of dead letters. Blocks on disk and on other shards.
 *   <li>{@code skein-webhook-NODE} (up to 1): batching and signing. Blocks on nothing.
 *   <li>{@code skein-webhook-NODE-http, skein-hooks-NODE, skein-jwks-http} (1; 1 per trust file; 1 during a fetch):
 *       HTTP requests. Blocks on nothing. Each has a {@code -timer} thread, and up to 4 {@code -dns} threads that block.
 *   <li>{@code RocksDB} (4): flush and compaction. Blocks on disk.
 * </ul>
 */
@NullMarked
package dev.skein.server.runtime;

import org.jspecify.annotations.NullMarked;
