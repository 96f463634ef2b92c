package com.lmax.disruptor;

import java.util.concurrent.TimeUnit;

/** What JRaft names for a group's log queue, and for it only: its handler writes the log and waits for the disk. */
public final class TimeoutBlockingWaitStrategy implements WaitStrategy {

    /** The timeout belonged to a thread that waits; nobody does here. */
    public TimeoutBlockingWaitStrategy(long timeout, TimeUnit unit) {}
}
