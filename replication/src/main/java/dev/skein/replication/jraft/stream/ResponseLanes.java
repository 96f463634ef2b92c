package dev.skein.replication.jraft.stream;

import com.alipay.sofa.jraft.util.concurrent.FixedThreadsExecutorGroup;
import com.alipay.sofa.jraft.util.concurrent.SingleThreadExecutor;
import dev.skein.jraft.threads.RaftThreads;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** What JRaft takes for the threads of responses to AppendEntries: responses of one follower to one group come one after the other, on the {@link RaftThreads}. */
public final class ResponseLanes implements FixedThreadsExecutorGroup {

    /** JRaft asks for the next one for each group and follower. */
    private final List<SingleThreadExecutor> lanes;

    private int next;

    ResponseLanes(int count) {
        this.lanes =
                Stream.<SingleThreadExecutor>generate(Lane::new).limit(count).toList();
    }

    @Override
    public synchronized SingleThreadExecutor next() {
        next = (next + 1) % lanes.size();
        return lanes.get(next);
    }

    @Override
    public void execute(int index, Runnable task) {
        lanes.get(Math.floorMod(index, lanes.size())).execute(task);
    }

    @Override
    public Iterator<SingleThreadExecutor> iterator() {
        return lanes.iterator();
    }

    @Override
    public boolean shutdownGracefully() {
        return true;
    }

    @Override
    public boolean shutdownGracefully(long timeout, TimeUnit unit) {
        return true;
    }

    private static final class Lane implements SingleThreadExecutor {

        private final SerialLanes one = new SerialLanes(1, RaftThreads.shared());

        @Override
        public void execute(Runnable task) {
            one.execute(0, task);
        }

        @Override
        public boolean shutdownGracefully() {
            return true;
        }

        @Override
        public boolean shutdownGracefully(long timeout, TimeUnit unit) {
            return true;
        }
    }
}
