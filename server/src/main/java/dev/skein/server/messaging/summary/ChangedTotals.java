package dev.skein.server.messaging.summary;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.MessageTotals;
import dev.skein.proto.client.v1.ReactionTotal;
import dev.skein.proto.client.v1.Summary;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The totals that have changed and were not reported yet. A summary takes a bounded number of them, in turns among the
 * users who changed them, so that one user's loop delays nobody else's reaction. Guarded by the {@link Summariser}.
 */
final class ChangedTotals {
    /** Bounds the size of a summary. */
    static final int TAKEN_MAX = 64;

    static final int WAITING_MAX = 8_192;

    /** The same for one user, so that a user in a loop adds little to what every viewer receives. */
    static final int TAKEN_OF_USER_MAX = 8;

    record Total(long serial, String reaction) {}

    /** In the order of their first change. Each waits for the turn of the least busy user who has changed it. */
    private final Map<Total, String> waiting = new LinkedHashMap<>();

    private final Multiset<String> waitingByUser = HashMultiset.create(0);

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Returns false if there were too many. Those of the users with the most are then forgotten, at least half. */
    boolean add(Total total, String user) {
        String before = waiting.get(total);
        if (before == null || waitingByUser.count(user) + 1 < waitingByUser.count(before)) {
            waitingByUser.remove(waiting.put(total, user));
            waitingByUser.add(user);
        }
        if (waiting.size() <= WAITING_MAX) {
            return true;
        }
        for (String heaviest : Multisets.copyHighestCountFirst(waitingByUser).elementSet()) {
            if (waitingByUser.size() > WAITING_MAX / 2) {
                waitingByUser.setCount(heaviest, 0);
            }
        }
        waiting.values().removeIf(owner -> !waitingByUser.contains(owner));
        return false;
    }

    List<Total> take() {
        Map<String, List<Total>> byUser = new LinkedHashMap<>();
        waiting.forEach((total, user) ->
                byUser.computeIfAbsent(user, first -> new ArrayList<>()).add(total));
        List<Total> taken = new ArrayList<>();
        for (int turn = 0; turn < TAKEN_OF_USER_MAX; turn++) {
            for (List<Total> totals : byUser.values()) {
                if (turn < totals.size() && taken.size() < TAKEN_MAX) {
                    taken.add(totals.get(turn));
                }
            }
        }
        taken.forEach(total -> waitingByUser.remove(waiting.remove(total)));
        return taken;
    }

    /** Adds their present values to a summary. A message without an outline is gone. */
    static void report(List<Total> changed, List<FoldedMessage> outlines, Summary.Builder summary) {
        Map<Long, FoldedMessage> present =
                Maps.uniqueIndex(outlines, each -> each.getMessage().getSerial());
        Map<Long, MessageTotals.Builder> messages = new TreeMap<>();
        for (Total total : changed) {
            MessageTotals.Builder totals = messages.computeIfAbsent(total.serial, first -> MessageTotals.newBuilder());
            FoldedMessage outline = present.get(total.serial);
            if (outline != null) {
                totals.putReactions(total.reaction, count(outline, total.reaction));
            }
        }
        messages.forEach((serial, totals) -> {
            FoldedMessage outline = present.get(serial);
            if (outline == null) {
                summary.addRemoved(HistoryGap.newBuilder()
                        .setFirstSerial(serial)
                        .setLastSerial(serial)
                        .setCause(GapCause.GAP_CAUSE_UNSPECIFIED));
            } else {
                summary.addTotals(totals.setSerial(serial));
            }
        });
    }

    private static long count(FoldedMessage outline, String reaction) {
        return outline.getReactionsList().stream()
                .filter(total -> total.getReaction().equals(reaction))
                .mapToLong(ReactionTotal::getCount)
                .sum();
    }
}
