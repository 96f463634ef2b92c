/**
 * The scenario {@code participants}: users are removed from rooms and added again during faults. One timer thread
 * sends, callback threads record, and the main thread injects the faults. Start reading with {@link
 * dev.skein.systemtests.faults.participants.RoomTraffic}.
 */
@NullMarked
package dev.skein.systemtests.faults.participants;

import org.jspecify.annotations.NullMarked;
