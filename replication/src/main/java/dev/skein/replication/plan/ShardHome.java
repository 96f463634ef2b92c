package dev.skein.replication.plan;

/**
 * Where a shard of a namespace with an automatic home should be led.
 *
 * @param region the region of its leader; with the goal ZONE, also of its other voters
 * @param quorumRegion with the goal REGION, the region that holds a majority of the voters together with the leader's
 *     region; empty: any
 */
public record ShardHome(String region, String quorumRegion) {}
