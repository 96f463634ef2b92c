package dev.skein.replication.balance.home;

/**
 * A way to place a shard, as far as latency depends on it.
 *
 * @param region where the leader is
 * @param quorumRegion the other region that a commit waits for; empty if there is none, or if it is not chosen
 * @param commitMillis the round trip from the leader to the farthest voter of its nearest majority
 */
record Site(String region, String quorumRegion, int commitMillis) {}
