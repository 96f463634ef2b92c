package com.lmax.disruptor;

/** Makes empty events. */
public interface EventFactory<T> {
    T newInstance();
}
