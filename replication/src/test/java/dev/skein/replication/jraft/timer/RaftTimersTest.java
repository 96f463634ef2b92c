package dev.skein.replication.jraft.timer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.util.timer.RaftTimerFactory;
import dev.skein.replication.LiveTiming;
import dev.skein.replication.RaftTiming;
import dev.skein.replication.jraft.AnswerTimes;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class RaftTimersTest {

    private static final String TIMER = "JRaft-VoteTimer-<chat--0/us-a:1:1>";

    private final RaftTimerFactory timers = JRaftUtils.raftTimerFactory();

    @Test
    void jraftFindsTheseTimers() {
        assertInstanceOf(RaftTimers.class, timers);
    }

    @Test
    void keepsNothingOfAReplicaAfterItsStart() {
        LiveTiming timing = LiveTiming.fixed(new RaftTiming(500, 200, 2));
        AnswerTimes answers = new AnswerTimes(System::nanoTime, node -> OptionalLong.empty());

        boolean started = RaftTimers.withElections(
                new Elections(timing, () -> true, answers, TimerParking.NEVER, TimerParking.NEVER), () -> {
                    assertInstanceOf(GroupTimer.class, timers.getVoteTimer(false, TIMER));
                    return false;
                });

        assertFalse(started);
        assertThrows(IllegalStateException.class, () -> timers.getVoteTimer(false, TIMER));
    }
}
