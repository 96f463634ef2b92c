package com.lmax.disruptor;

/** Takes a queue's events in order, one at a time. */
public interface EventHandler<T> {

    /** @param endOfBatch nothing else waited when this event was taken */
    void onEvent(T event, long sequence, boolean endOfBatch) throws Exception;
}
