package com.lmax.disruptor;

/** What JRaft names for queues whose handlers don't wait for the disk. */
public final class BlockingWaitStrategy implements WaitStrategy {}
