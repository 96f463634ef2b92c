package dev.skein.server.consumer.webhook;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The deliveries that a worker holds, and the rules that form batches from them. The worker's credit limits its size.
 *
 * <p>Deliveries wait in lanes: one per channel, or one per delivery in an unordered group. A lane that has messages in
 * a batch is busy until that batch is settled, so requests never overtake each other within a channel.
 */
final class Backlog {
    /** Encoded messages in a batch. A larger message is sent alone. */
    static final int BATCH_BYTES_MAX = 512 * 1024;

    private final boolean unordered;
    private final int batchMessagesMax;
    private final SizeLimit sizeLimit;

    /** Waiting or in a batch, by id. */
    private final Map<Long, Leased> held = new HashMap<>();
    /** Lanes that have deliveries and are not busy, the longest waiting first. */
    private final Map<String, ArrayDeque<Leased>> ready = new LinkedHashMap<>();
    /** Busy lanes, with the deliveries that wait behind the batch. */
    private final Map<String, ArrayDeque<Leased>> busy = new HashMap<>();
    /** Ids from a batch that the endpoint has refused. */
    private final Set<Long> suspects = new HashSet<>();

    Backlog(boolean unordered, int batchMessagesMax, SizeLimit sizeLimit) {
        this.unordered = unordered;
        this.batchMessagesMax = batchMessagesMax;
        this.sizeLimit = sizeLimit;
    }

    void add(Leased item) {
        held.put(item.id(), item);
        String lane = laneOf(item);
        (busy.containsKey(lane) ? busy : ready)
                .computeIfAbsent(lane, name -> new ArrayDeque<>())
                .add(item);
    }

    int size() {
        return held.size();
    }

    Set<Long> ids() {
        return held.keySet();
    }

    boolean holds(Leased item) {
        return held.containsKey(item.id());
    }

    boolean hasBatch() {
        return !ready.isEmpty();
    }

    /** Takes the next batch. A message that has failed before goes alone, so that it cannot make others fail. */
    List<Leased> takeBatch() {
        List<Leased> batch = new ArrayList<>();
        long bytes = 0;
        Iterator<Map.Entry<String, ArrayDeque<Leased>>> lanes = ready.entrySet().iterator();
        while (lanes.hasNext() && isOpen(batch)) {
            Map.Entry<String, ArrayDeque<Leased>> lane = lanes.next();
            ArrayDeque<Leased> waiting = lane.getValue();
            int before = batch.size();
            while (!waiting.isEmpty() && (batch.isEmpty() || fits(waiting.element(), batch, bytes))) {
                bytes += waiting.element().bytes();
                batch.add(waiting.remove());
            }
            if (batch.size() > before) {
                busy.put(lane.getKey(), waiting);
                lanes.remove();
            }
        }
        return batch;
    }

    /** Ends a batch that was delivered. Returns the ids to acknowledge. */
    List<Long> complete(List<Leased> batch) {
        List<Long> ids = batch.stream().filter(this::holds).map(Leased::id).toList();
        ids.forEach(this::forget);
        free(batch);
        return ids;
    }

    /** Ends a batch and puts its deliveries back, to be sent one by one. */
    void split(List<Leased> batch) {
        batch.stream().filter(this::holds).map(Leased::id).forEach(suspects::add);
        putBack(batch);
    }

    /** Ends a batch and puts its deliveries back at the front of their lanes. */
    void putBack(List<Leased> batch) {
        for (int i = batch.size() - 1; i >= 0; i--) {
            Leased item = batch.get(i);
            if (holds(item)) {
                busy.computeIfAbsent(laneOf(item), name -> new ArrayDeque<>()).addFirst(item);
            }
        }
        free(batch);
    }

    /** Ends a batch that has failed. Removes and returns each of its lanes, beginning with the failed delivery. */
    List<List<Leased>> fail(List<Leased> batch) {
        List<String> lanes =
                batch.stream().filter(this::holds).map(this::laneOf).distinct().toList();
        putBack(batch);
        return lanes.stream().map(this::removeReady).toList();
    }

    /** Removes and returns the deliveries of all lanes that are not busy. */
    List<Leased> removeWaiting() {
        return List.copyOf(ready.keySet()).stream()
                .flatMap(lane -> removeReady(lane).stream())
                .toList();
    }

    /** Removes deliveries whose leases have ended. Their lanes stay busy until a batch in progress ends. */
    void revoke(Collection<Long> ids) {
        ids.forEach(this::forget);
        busy.values().forEach(lane -> lane.removeIf(item -> !holds(item)));
        ready.values().forEach(lane -> lane.removeIf(item -> !holds(item)));
        ready.values().removeIf(ArrayDeque::isEmpty);
    }

    private boolean isOpen(List<Leased> batch) {
        return batch.isEmpty() || (batch.size() < batchMessagesMax && !goesAlone(batch.get(0)));
    }

    private boolean fits(Leased item, List<Leased> batch, long bytes) {
        return isOpen(batch)
                && !goesAlone(item)
                && bytes + item.bytes() <= BATCH_BYTES_MAX
                && sizeLimit.allows(batch.size() + 1, bytes + item.bytes());
    }

    private boolean goesAlone(Leased item) {
        return item.delivery().getDeliveryCount() > 1 || suspects.contains(item.id());
    }

    private void free(List<Leased> batch) {
        for (Leased item : batch) {
            ArrayDeque<Leased> waiting = busy.remove(laneOf(item));
            if (waiting != null && !waiting.isEmpty()) {
                ready.put(laneOf(item), waiting);
            }
        }
    }

    private List<Leased> removeReady(String lane) {
        ArrayDeque<Leased> waiting = ready.remove(lane);
        List<Leased> items = waiting == null ? List.of() : List.copyOf(waiting);
        items.forEach(item -> forget(item.id()));
        return items;
    }

    private void forget(long id) {
        held.remove(id);
        suspects.remove(id);
    }

    /** A channel's full name has a colon, so it never equals an id. */
    private String laneOf(Leased item) {
        String channel = item.delivery().getChannel();
        return unordered || channel.isEmpty() ? Long.toString(item.id()) : channel;
    }
}
