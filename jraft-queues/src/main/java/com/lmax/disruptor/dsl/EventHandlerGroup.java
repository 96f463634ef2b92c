package com.lmax.disruptor.dsl;

/** What {@link Disruptor#handleEventsWith} answers; nobody goes on from it. */
public final class EventHandlerGroup<T> {

    EventHandlerGroup() {}
}
