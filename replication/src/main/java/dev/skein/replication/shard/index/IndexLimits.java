package dev.skein.replication.shard.index;

/**
 * The sizes that an {@link Indexer} works with. They never affect a result.
 *
 * @param sealEntries entries that are sealed together. More lengthens the chain that a reader of a busy channel follows
 * @param sealMessages messages that are sealed together, and postings per step. More needs a larger cache for readers
 * @param blockBytes what a lookup in a segment reads
 * @param finalBytes a segment of this size is not merged again. More speeds up searches, and frees expired postings later
 */
public record IndexLimits(int sealEntries, int sealMessages, int blockBytes, long finalBytes) {

    public static final IndexLimits DEFAULT = new IndexLimits(1_024, 32_768, 4 << 10, 16 << 20);
}
