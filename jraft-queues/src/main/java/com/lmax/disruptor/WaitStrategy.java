package com.lmax.disruptor;

/** How a queue's thread would wait. Here it only tells queues apart: see {@link TimeoutBlockingWaitStrategy}. */
public interface WaitStrategy {}
