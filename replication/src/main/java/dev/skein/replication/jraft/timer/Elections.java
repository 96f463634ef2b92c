package dev.skein.replication.jraft.timer;

import dev.skein.replication.LiveTiming;
import dev.skein.replication.jraft.AnswerTimes;
import java.util.function.BooleanSupplier;

/**
 * What a replica's timers depend on.
 *
 * @param mayStand the replica asks for no votes while this is false
 * @param asFollower parks the election timer
 * @param asLeader parks the timer that checks for a quorum
 */
public record Elections(
        LiveTiming timing,
        BooleanSupplier mayStand,
        AnswerTimes answers,
        TimerParking asFollower,
        TimerParking asLeader) {}
