package dev.skein.server.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CreditPoolTest {
    private static final int LIMIT = 1_000;

    private final List<String> calls = new ArrayList<>();
    private final CreditPool pool = new CreditPool(4, new CreditPool.Shards() {
        @Override
        public void grant(int shard, int credit) {
            calls.add("grant " + shard + " " + credit);
        }

        @Override
        public void recall(int shard, int credit) {
            calls.add("recall " + shard + " " + credit);
        }
    });

    @Test
    void idleShardsGetHalfOfTheCreditInAdvanceAndThenNothingMore() {
        IntStream.range(0, 4).forEach(pool::attached);
        pool.add(80);

        assertFalse(pool.distribute(0, LIMIT, 0));
        assertFalse(pool.distribute(0, LIMIT, Long.MAX_VALUE / 2));

        assertEquals(List.of("grant 0 10", "grant 1 10", "grant 2 10", "grant 3 10"), calls);
    }

    @Test
    void aSingleCreditIsRecalledForTheShardThatNeedsItButNotAtOnce() {
        pool.attached(0);
        pool.add(1);
        pool.distribute(0, LIMIT, 0);
        pool.starved(3);

        assertTrue(pool.distribute(0, LIMIT, 1));
        assertFalse(pool.distribute(0, LIMIT, CreditPool.RECALL_AFTER_NANOS));
        pool.returned(0, 1);
        pool.distribute(0, LIMIT, CreditPool.RECALL_AFTER_NANOS);

        assertEquals(List.of("grant 0 1", "recall 0 1", "grant 3 1"), calls);
    }

    @Test
    void oneBusyShardLeavesCreditForTheNext() {
        pool.add(8);
        pool.starved(1);
        pool.distribute(0, LIMIT, 0);

        assertEquals(List.of("grant 1 4"), calls);
    }

    @Test
    void unlimitedCreditStopsAtTheLimit() {
        pool.add(Long.MAX_VALUE / 2);
        pool.add(Long.MAX_VALUE / 2);
        pool.starved(1);
        pool.distribute(LIMIT, LIMIT, 0);
        pool.distribute(LIMIT - 3, LIMIT, 0);

        assertEquals(List.of("grant 1 3"), calls);
    }

    @Test
    void withdrawnCreditIsRecalledAndNotGrantedAgain() {
        pool.add(8);
        pool.starved(1);
        pool.distribute(0, LIMIT, 0);
        pool.withdraw();
        pool.used(1, 1);
        pool.returned(1, 3);
        pool.starved(2);
        pool.distribute(1, LIMIT, 0);
        pool.add(1);
        pool.distribute(1, LIMIT, 0);

        assertEquals(List.of("grant 1 4", "recall 1 4", "grant 2 1"), calls);
    }

    @Test
    void everyShardIsServedBesideAnEndlessOneAndTheCreditIsNeverExceeded() {
        for (int seed = 0; seed < 200; seed++) {
            new Simulation(seed).run();
        }
    }

    /** Leaders behind links with random delays. Shard 0 never runs out of messages, and at first leaders are lost. */
    private static final class Simulation implements CreditPool.Shards {
        private static final long STEP_NANOS = CreditPool.RECALL_AFTER_NANOS / 50;

        private final int seed;
        private final Random random;
        private final int window;
        private final List<Leader> leaders = new ArrayList<>();
        private final CreditPool pool;
        private int held;

        Simulation(int seed) {
            this.seed = seed;
            this.random = new Random(seed);
            this.window = 1 << random.nextInt(8);
            int shards = 2 + random.nextInt(12);
            this.pool = new CreditPool(shards, this);
            for (int shard = 0; shard < shards; shard++) {
                leaders.add(new Leader(shard, shard == 0 ? Integer.MAX_VALUE : random.nextInt(3) * 5));
            }
            pool.add(window);
        }

        void run() {
            for (int step = 0; leaders.stream().skip(1).anyMatch(leader -> leader.backlog > 0); step++) {
                assertTrue(step < 200_000, () -> "a shard starves with seed " + seed);
                leaders.get(random.nextInt(leaders.size())).step(step < 1_000);
                if (held > 0 && random.nextInt(3) == 0) {
                    held--;
                    pool.add(1);
                }
                pool.distribute(held, LIMIT, step * STEP_NANOS);
                assertTrue(held <= window, () -> "too many deliveries with seed " + seed);
            }
        }

        @Override
        public void grant(int shard, int credit) {
            Leader leader = leaders.get(shard);
            assertTrue(credit > 0);
            leader.inbound.add(() -> {
                leader.credit += credit;
                leader.toldStarved = false;
            });
        }

        @Override
        public void recall(int shard, int credit) {
            Leader leader = leaders.get(shard);
            leader.inbound.add(() -> {
                int returned = Math.min(credit, leader.credit);
                leader.credit -= returned;
                leader.outbound.add(() -> pool.returned(shard, returned));
            });
        }

        private final class Leader {
            final int shard;
            final Queue<Runnable> inbound = new ArrayDeque<>();
            final Queue<Runnable> outbound = new ArrayDeque<>();
            int backlog;
            int credit;
            boolean toldStarved;

            Leader(int shard, int backlog) {
                this.shard = shard;
                this.backlog = backlog;
                pool.attached(shard);
            }

            void step(boolean mayFail) {
                if (mayFail && random.nextInt(200) == 0) {
                    inbound.clear();
                    outbound.clear();
                    credit = 0;
                    toldStarved = false;
                    pool.detached(shard);
                    pool.attached(shard);
                }
                Runnable message = (random.nextBoolean() ? inbound : outbound).poll();
                if (message != null) {
                    message.run();
                }
                dispatch();
            }

            private void dispatch() {
                int count = Math.min(credit, backlog);
                credit -= count;
                backlog -= count;
                if (count > 0) {
                    outbound.add(() -> {
                        held += count;
                        pool.used(shard, count);
                    });
                }
                if (backlog > 0 && !toldStarved) {
                    toldStarved = true;
                    outbound.add(() -> pool.starved(shard));
                }
            }
        }
    }
}
