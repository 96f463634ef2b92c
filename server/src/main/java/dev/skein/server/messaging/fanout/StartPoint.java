package dev.skein.server.messaging.fanout;

/**
 * Where a subscription begins.
 *
 * @param epoch of the channel
 * @param nextSerial the first serial wanted
 * @param lastSerial the channel's last serial at that moment
 * @param ancestor the earlier epoch of the position that the client gave; 0: none
 */
record StartPoint(long epoch, long nextSerial, long lastSerial, long ancestor) {

    StartPoint(long epoch, long nextSerial, long lastSerial) {
        this(epoch, nextSerial, lastSerial, 0);
    }
}
