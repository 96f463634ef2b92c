package com.lmax.disruptor;

/** Fills an event. */
public interface EventTranslator<T> {
    void translateTo(T event, long sequence);
}
