package com.lmax.disruptor;

/** Is told what a handler threw; the queue goes on with the next event. */
public interface ExceptionHandler<T> {
    void handleEventException(Throwable thrown, long sequence, T event);

    void handleOnStartException(Throwable thrown);

    void handleOnShutdownException(Throwable thrown);
}
