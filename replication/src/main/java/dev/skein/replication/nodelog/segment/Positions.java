package dev.skein.replication.nodelog.segment;

/** A place in the log as one number: segment in the upper, offset in the lower 32 bits. Later places are larger. */
public final class Positions {

    private Positions() {}

    public static long of(int segment, long offset) {
        return ((long) segment << 32) | offset;
    }

    public static int segment(long position) {
        return (int) (position >>> 32);
    }

    public static long offset(long position) {
        return position & 0xffff_ffffL;
    }
}
