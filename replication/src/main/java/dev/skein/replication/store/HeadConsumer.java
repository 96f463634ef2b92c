package dev.skein.replication.store;

/** Decodes heads in the store's own memory. It runs under the store's lock, and must not keep or change the array. */
public interface HeadConsumer {

    /**
     * Takes a row that is a part of an array.
     *
     * @param ordinal of the head among those that were requested
     * @param address for {@link HeadBatch#add}
     */
    void accept(int ordinal, byte[] array, int from, int to, long address);
}
