package dev.skein.server.consumer;

import dev.skein.proto.client.v1.Rejection;
import dev.skein.proto.client.v1.Revoked;
import dev.skein.proto.client.v1.Settle;
import dev.skein.proto.client.v1.Settled;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.consumer.Ack;
import dev.skein.replication.consumer.AckResult;
import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.ShardWorker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The leases of one worker. It translates the worker's delivery ids to the leaders' leases, and their results back. The
 * messages of a lease have consecutive ids. It reads no clock. Owned by the worker's loop.
 */
final class LeaseTable {
    private static final Duration BACKOFF = Duration.ofMillis(-1);
    private static final int REASON_CHARS_MAX = 256;

    private final Consumer<Settled> settled;
    private final Consumer<Revoked> revoked;
    private final TreeMap<Long, Held> byFirstId = new TreeMap<>();
    private final Revoked.Builder toRevoke = Revoked.newBuilder();
    private @Nullable Held suspect;
    private long nextId = 1;
    private int held;
    private int unanswered;
    private int unansweredIds;

    LeaseTable(Consumer<Settled> settled, Consumer<Revoked> revoked) {
        this.settled = settled;
        this.revoked = revoked;
    }

    /** Deliveries that are neither settled nor revoked. */
    int held() {
        return held;
    }

    /** Settle frames that wait for a leader. */
    int unanswered() {
        return unanswered;
    }

    /** The acknowledged ids in those frames. */
    int unansweredIds() {
        return unansweredIds;
    }

    /** The id of the last delivery so far; 0 before the first. */
    long lastId() {
        return nextId - 1;
    }

    /** Adds new leases, and returns the id of their first delivery. */
    long add(Attachment from, List<Lease> leases) {
        long firstId = nextId;
        for (Lease lease : leases) {
            Held added = new Held(from, lease, nextId);
            byFirstId.put(nextId, added);
            from.leases.put(lease.id(), added);
            suspect = lease.suspect() ? added : suspect;
            nextId += lease.credit();
            held += lease.credit();
        }
        return firstId;
    }

    /** Passes a worker's decisions to the leaders. The response follows once all acknowledgements have a result. */
    void settle(Settle request) {
        PendingSettle pending = new PendingSettle(request);
        unanswered++;
        unansweredIds += request.getAcknowledgeCount();
        acknowledge(request, pending);
        // Found first, because ending a lease at one delivery drops the later ones, which the frame may name too.
        List<Runnable> endings = new ArrayList<>();
        for (Rejection rejection : request.getRejectList()) {
            withHeld(
                    rejection.getId(), pending, lease -> endings.add(() -> endAt(lease, rejection.getId(), rejection)));
        }
        for (long id : request.getReleaseList()) {
            withHeld(id, pending, lease -> endings.add(() -> endAt(lease, id, null)));
        }
        endings.forEach(Runnable::run);
        Set<Held> extended = new HashSet<>();
        for (long id : request.getExtendList()) {
            withHeld(id, pending, lease -> {
                if (extended.add(lease)) {
                    lease.from.leader.extend(lease.id, Duration.ZERO);
                }
            });
        }
        sendRevoked();
        partDone(pending);
    }

    /** Releases deliveries. Returns them, and the later ones of their leases, instead of reporting those as revoked. */
    List<Long> release(Collection<Long> ids, Duration delay) {
        for (long id : ids) {
            Held lease = find(id);
            if (lease != null && id >= lease.firstId + lease.acknowledged) {
                toRevoke.addIds(id);
                lease.releaseDelay = delay;
                endAt(lease, id, null);
            }
        }
        List<Long> ended = List.copyOf(toRevoke.getIdsList());
        toRevoke.clear();
        return ended;
    }

    /** The unsettled deliveries among some messages of a lease. */
    List<Long> ids(Attachment from, long leaseId, List<Long> serials) {
        Held lease = from.leases.get(leaseId);
        if (lease == null) {
            return List.of();
        }
        return serials.stream()
                .map(serial -> Arrays.binarySearch(lease.serials, lease.acknowledged, lease.kept, serial))
                .filter(at -> at >= 0)
                .map(at -> lease.firstId + at)
                .toList();
    }

    /** See {@link Lease#suspect}. */
    boolean holdsSuspect() {
        return suspect != null;
    }

    /** The worker was lost. If it held a suspect, that message counts as the cause. */
    void blameSuspect() {
        if (suspect != null) {
            suspect.from.leader.reject(suspect.id, BACKOFF, ShardWorker.WORKER_LOST);
        }
    }

    /** The result of the oldest batch of acknowledgements that an attachment has sent. */
    void acknowledged(Attachment from, AckResult result) {
        AckBatch batch = from.batches.remove();
        if (!result.fenced().isEmpty()) {
            Set<Long> fenced = result.fenced().stream().map(Ack::lease).collect(Collectors.toSet());
            for (Held lease : batch.leases) {
                if (fenced.contains(lease.id)) {
                    batch.settle.failAcknowledged(lease.firstId, lease.serials.length, Reason.REASON_LEASE_EXPIRED);
                    revoke(lease);
                }
            }
            sendRevoked();
        }
        partDone(batch.settle);
    }

    /** A leader has ended these leases. */
    void expired(Attachment from, List<Long> leases) {
        for (long id : leases) {
            Held lease = from.leases.get(id);
            if (lease != null) {
                revoke(lease);
            }
        }
        sendRevoked();
    }

    /** An attachment has ended, with all its leases. */
    void ended(Attachment from) {
        expired(from, List.copyOf(from.leases.keySet()));
        while (!from.batches.isEmpty()) {
            AckBatch batch = from.batches.remove();
            for (Held lease : batch.leases) {
                batch.settle.failAcknowledged(lease.firstId, lease.serials.length, Reason.REASON_OUTCOME_UNKNOWN);
            }
            partDone(batch.settle);
        }
    }

    private void acknowledge(Settle request, PendingSettle pending) {
        // For each lease, how many of its messages the frame acknowledges, counted from the lease's first.
        Map<Held, Integer> through = new LinkedHashMap<>();
        for (int i = 0; i < request.getAcknowledgeCount(); i++) {
            long id = request.getAcknowledge(i);
            Held lease = find(id);
            if (lease == null) {
                pending.fail(id, Reason.REASON_LEASE_EXPIRED);
            } else {
                // Consecutive ids of one lease need only the last.
                while (i + 1 < request.getAcknowledgeCount()
                        && request.getAcknowledge(i + 1) == id + 1
                        && lease.contains(id + 1)) {
                    id = request.getAcknowledge(++i);
                }
                through.merge(lease, (int) (id - lease.firstId) + 1, Math::max);
            }
        }
        Map<Attachment, AckBatch> batches = new LinkedHashMap<>();
        through.forEach((each, count) -> {
            held -= Math.max(0, count - each.acknowledged);
            each.acknowledged = Math.max(count, each.acknowledged);
            batches.computeIfAbsent(each.from, from -> new AckBatch(pending)).add(each);
        });
        batches.forEach((to, batch) -> {
            pending.parts++;
            to.batches.add(batch);
            to.leader.acknowledge(batch.acks);
        });
        through.keySet().forEach(this::finishIfSettled);
    }

    private void withHeld(long id, PendingSettle pending, Consumer<Held> action) {
        Held lease = find(id);
        if (lease == null || id < lease.firstId + lease.acknowledged) {
            pending.fail(id, Reason.REASON_LEASE_EXPIRED);
        } else {
            action.accept(lease);
        }
    }

    /**
     * Gives up a lease from one delivery on. A leader rejects only the first open message of a lease, so it is told
     * once the earlier ones are acknowledged.
     *
     * @param rejection null: the delivery is released
     */
    private void endAt(Held lease, long id, @Nullable Rejection rejection) {
        if (lease.contains(id)) {
            int kept = (int) (id - lease.firstId);
            revokeIds(id + 1, lease.firstId + lease.kept);
            held -= lease.kept - kept;
            lease.kept = kept;
            lease.rejection = rejection;
            finishIfSettled(lease);
        }
    }

    private void finishIfSettled(Held lease) {
        if (lease.acknowledged < lease.kept) {
            return;
        }
        remove(lease);
        Rejection rejection = lease.rejection;
        if (rejection != null) {
            Duration delay = rejection.hasDelayMs() ? Duration.ofMillis(rejection.getDelayMs()) : BACKOFF;
            lease.from.leader.reject(lease.id, delay, shorten(rejection.getReason()));
        } else if (lease.kept < lease.serials.length) {
            lease.from.leader.release(lease.id, lease.releaseDelay);
        }
    }

    private void revoke(Held lease) {
        if (remove(lease)) {
            revokeIds(lease.firstId + lease.acknowledged, lease.firstId + lease.kept);
            held -= lease.kept - lease.acknowledged;
        }
    }

    private boolean remove(Held lease) {
        suspect = lease == suspect ? null : suspect;
        lease.from.leases.remove(lease.id);
        return byFirstId.remove(lease.firstId) != null;
    }

    private @Nullable Held find(long id) {
        Map.Entry<Long, Held> floor = byFirstId.floorEntry(id);
        return floor != null && floor.getValue().contains(id) ? floor.getValue() : null;
    }

    private void revokeIds(long first, long end) {
        for (long id = first; id < end; id++) {
            toRevoke.addIds(id);
        }
    }

    private void sendRevoked() {
        if (toRevoke.getIdsCount() > 0) {
            Revoked frame = toRevoke.build();
            toRevoke.clear();
            revoked.accept(frame);
        }
    }

    private void partDone(PendingSettle pending) {
        if (--pending.parts == 0) {
            unanswered--;
            unansweredIds -= pending.acknowledgedIds();
            settled.accept(pending.response());
        }
    }

    private static String shorten(String reason) {
        return reason.codePointCount(0, reason.length()) <= REASON_CHARS_MAX
                ? reason
                : reason.substring(0, reason.offsetByCodePoints(0, REASON_CHARS_MAX));
    }

    /** What the table keeps for one attachment to a leader. Lease ids are unique only within it. */
    static final class Attachment {
        final ShardWorker leader;
        private final Map<Long, Held> leases = new HashMap<>();
        private final Queue<AckBatch> batches = new ArrayDeque<>();

        Attachment(ShardWorker leader) {
            this.leader = leader;
        }
    }

    /** A lease without its payloads. */
    private static final class Held {
        final Attachment from;
        final long id;
        final long firstId;
        final long[] serials;

        /** The first {@code acknowledged} messages are settled, and those from {@code kept} on were given up. */
        int acknowledged;

        int kept;

        /** Of the message at {@code kept}. */
        @Nullable
        Rejection rejection;

        Duration releaseDelay = Duration.ZERO;

        Held(Attachment from, Lease lease, long firstId) {
            this.from = from;
            this.id = lease.id();
            this.firstId = firstId;
            this.serials = new long[lease.credit()];
            for (int i = 0; i < serials.length; i++) {
                serials[i] = lease.gap().isPresent()
                        ? lease.lastSerial()
                        : lease.messages().get(i).serial();
            }
            this.kept = serials.length;
        }

        boolean contains(long deliveryId) {
            return deliveryId >= firstId && deliveryId < firstId + kept;
        }
    }

    /** The acknowledgements of one Settle frame for one attachment. */
    private static final class AckBatch {
        final PendingSettle settle;
        final List<Held> leases = new ArrayList<>();
        final List<Ack> acks = new ArrayList<>();

        AckBatch(PendingSettle settle) {
            this.settle = settle;
        }

        void add(Held lease) {
            leases.add(lease);
            acks.add(new Ack(lease.id, lease.serials[lease.acknowledged - 1]));
        }
    }
}
