package dev.skein.client.internal.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A lane's publishes that have no number yet, in order, and how much they are. */
final class WaitingLine {

    /** From here on a section costs little more per message than a full one. */
    static final int GATHERED_BYTES = 16 << 10;

    private static final int NONE = -1;

    private final Deque<PendingPublish> publishes = new ArrayDeque<>();
    private int messages;
    private long bytes;
    private int alone;

    void add(PendingPublish publish) {
        publishes.add(publish);
        count(publish, 1);
    }

    @Nullable
    PendingPublish peek() {
        return publishes.peek();
    }

    PendingPublish remove() {
        PendingPublish first = publishes.remove();
        count(first, -1);
        return first;
    }

    void removeIf(Predicate<PendingPublish> over) {
        publishes.removeIf(publish -> {
            boolean removed = over.test(publish);
            if (removed) {
                count(publish, -1);
            }
            return removed;
        });
    }

    /**
     * Puts what may go into the next section together by channel: servers then look up each channel once a section, and not once a message. Publishes to one channel keep
     * their order.
     *
     * @param messagesMax that the section may take
     */
    void groupByChannel(int messagesMax, long bytesMax) {
        List<PendingPublish> front = new ArrayList<>();
        int taken = 0;
        long size = 0;
        for (PendingPublish next = publishes.peek(); next != null && !next.alone; next = publishes.peek()) {
            taken += next.size();
            size += next.bytes();
            if (taken > messagesMax || size > bytesMax) {
                break;
            }
            front.add(publishes.remove());
        }
        putBackByChannel(front);
    }

    /** Channels come in the order of their first publishes. Without an object for each: there may be as many channels as publishes. */
    private void putBackByChannel(List<PendingPublish> front) {
        int[] first = firstOfChannel(front);
        int[] last = new int[first.length];
        int[] before = new int[first.length];
        for (int i = 0; i < first.length; i++) {
            before[i] = first[i] == i ? NONE : last[first[i]];
            last[first[i]] = i;
        }
        for (int i = first.length - 1; i >= 0; i--) {
            for (int each = first[i] == i ? last[i] : NONE; each != NONE; each = before[each]) {
                publishes.addFirst(front.get(each));
            }
        }
    }

    /** For each publish, where the first one of its channel stands. */
    private static int[] firstOfChannel(List<PendingPublish> front) {
        int[] first = new int[front.size()];
        int[] table = new int[4 * Integer.highestOneBit(first.length)];
        Arrays.fill(table, NONE);
        for (int i = 0; i < first.length; i++) {
            Channel channel = front.get(i).channel;
            int slot = channel.hashCode() & table.length - 1;
            while (table[slot] != NONE && !front.get(table[slot]).channel.equals(channel)) {
                slot = slot + 1 & table.length - 1;
            }
            first[i] = table[slot] == NONE ? i : table[slot];
            table[slot] = first[i];
        }
        return first;
    }

    Iterable<PendingPublish> publishes() {
        return publishes;
    }

    /** Whether it would gain little by waiting for more; a publish that goes alone, and what is before it, gains nothing. */
    boolean isWorthASection(SectionSize size) {
        return alone > 0 || bytes >= Math.min(GATHERED_BYTES, size.bytesMax()) || messages >= size.messagesMax();
    }

    private void count(PendingPublish publish, int sign) {
        messages += sign * publish.size();
        bytes += (long) sign * publish.bytes();
        alone += publish.alone ? sign : 0;
    }
}
