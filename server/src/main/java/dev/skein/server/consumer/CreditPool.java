package dev.skein.server.consumer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Shares one worker's credit among the shards of its group, so that no shard starves, even with one credit for many
 * shards. It reads no clock and does no I/O. Owned by the worker's loop.
 *
 * <p>Shards that have waiting messages are served first, in turn. If no credit is free for them, unused credit is
 * recalled from the others. When no shard waits, up to half of the credit is granted in advance, so that a new message
 * needs no extra round trip. The other half is kept for the next shard that asks.
 */
final class CreditPool {
    /** How long a shard keeps a grant before it can be recalled. Without this, a grant could bounce back unused. */
    static final long RECALL_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Receives the decisions. It must not call the pool. */
    interface Shards {
        void grant(int shard, int credit);

        void recall(int shard, int credit);
    }

    private final Shards shards;
    private final List<Share> shares = new ArrayList<>();

    /** Shards with waiting messages, in the order in which they asked. */
    private final Deque<Share> starved = new ArrayDeque<>();

    /** Candidates for a grant in advance; those that have delivered come first. */
    private final Deque<Share> low = new ArrayDeque<>();

    private long free;
    private int granted;

    CreditPool(int shardCount, Shards shards) {
        this.shards = shards;
        for (int shard = 0; shard < shardCount; shard++) {
            shares.add(new Share(shard));
        }
    }

    /** The worker allows more deliveries. */
    void add(long credit) {
        free = Math.min(free + credit, Long.MAX_VALUE / 2);
    }

    /** Drops all unused credit. What the shards hold is recalled at once, and is owed until it returns. */
    void withdraw() {
        free = -granted;
        for (Share share : shares) {
            if (share.credit > 0) {
                share.recalling = true;
                shards.recall(share.shard, share.credit);
            }
        }
    }

    /** A leader has accepted the worker. */
    void attached(int shard) {
        markLow(shares.get(shard), false);
    }

    /** An attachment has ended, so its unused credit is free again. */
    void detached(int shard) {
        Share share = shares.get(shard);
        free += share.credit;
        granted -= share.credit;
        starved.remove(share);
        low.remove(share);
        shares.set(shard, new Share(shard));
    }

    void starved(int shard) {
        Share share = shares.get(shard);
        if (!share.starved) {
            share.starved = true;
            starved.addLast(share);
        }
    }

    /** A shard has used credit for deliveries. */
    void used(int shard, int credit) {
        Share share = shares.get(shard);
        share.credit -= credit;
        granted -= credit;
        free = Math.max(free, -granted);
        markLow(share, true);
    }

    /** A shard has answered a recall. */
    void returned(int shard, int credit) {
        Share share = shares.get(shard);
        share.recalling = false;
        share.credit -= credit;
        granted -= credit;
        free += credit;
        markLow(share, false);
    }

    /**
     * Grants and recalls credit.
     *
     * @param held deliveries that the worker has not settled
     * @param limit for those and the granted credit together
     * @return whether to call again after {@link #RECALL_AFTER_NANOS}, even if nothing happens
     */
    boolean distribute(int held, int limit, long nowNanos) {
        int window = (int) Math.min(limit, free + granted + held);
        int fairShare = Math.max(1, window / shares.size());
        int available = window - granted - held;
        while (available > 0 && !starved.isEmpty()) {
            // One part more than there are shards waiting, so that one busy shard leaves credit for the next.
            int part = Math.max(fairShare, available / (starved.size() + 1));
            Share share = starved.removeFirst();
            share.starved = false;
            available -= grant(share, Math.min(available, part), nowNanos);
        }
        if (!starved.isEmpty()) {
            return recall(nowNanos);
        }
        boolean alone = shares.size() == 1;
        grantInAdvance(alone ? available : available - window / 2, alone ? window : (fairShare + 1) / 2, nowNanos);
        return false;
    }

    private void grantInAdvance(int spare, int target, long nowNanos) {
        int left = spare;
        while (left > 0 && !low.isEmpty()) {
            Share share = low.removeFirst();
            share.low = false;
            if (share.credit <= target / 2) {
                left -= grant(share, Math.min(left, target - share.credit), nowNanos);
            }
        }
    }

    /** Returns whether some credit is too new to be recalled. */
    private boolean recall(long nowNanos) {
        boolean later = false;
        for (int i = 0; granted > 0 && i < shares.size(); i++) {
            Share share = shares.get(i);
            if (share.credit <= 0 || share.recalling) {
                continue;
            }
            if (nowNanos - share.grantedNanos < RECALL_AFTER_NANOS) {
                later = true;
            } else {
                share.recalling = true;
                shards.recall(share.shard, share.credit);
            }
        }
        return later;
    }

    private int grant(Share share, int credit, long nowNanos) {
        share.credit += credit;
        share.grantedNanos = nowNanos;
        granted += credit;
        free -= credit;
        shards.grant(share.shard, credit);
        return credit;
    }

    private void markLow(Share share, boolean active) {
        if (share.low) {
            return;
        }
        share.low = true;
        if (active) {
            low.addFirst(share);
        } else {
            low.addLast(share);
        }
    }

    private static final class Share {
        final int shard;

        /** Granted, and as far as this node knows neither used nor returned. */
        int credit;

        long grantedNanos;
        boolean starved;
        boolean low;
        boolean recalling;

        Share(int shard) {
            this.shard = shard;
        }
    }
}
