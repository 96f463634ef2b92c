package dev.skein.server.messaging.summary;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The totals that have changed and were not reported yet. A summary takes a bounded number of them, in turns among the
 * users who changed them, so that one user's loop delays nobody else's reaction. Guarded by the {@link Summariser}.
 */
final class ChangedTotals {
    /** Bounds the size of a summary. */
    static final int TAKEN_MAX = 64;

    static final int WAITING_MAX = 8_192;

    /** @param reaction empty for a new message with a time to live */
    record Total(long serial, String reaction) {}

    /** In the order of their first change, with its user; empty if several users have changed it. */
    private final Map<Total, String> waiting = new LinkedHashMap<>();

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Returns false if there were too many. Those of the users with the most are then forgotten, at least half. */
    boolean add(Total total, String user) {
        waiting.merge(total, user, (first, later) -> first.equals(later) ? first : "");
        if (waiting.size() <= WAITING_MAX) {
            return true;
        }
        Set<String> heaviest = new HashSet<>();
        int forgotten = 0;
        for (Multiset.Entry<String> each : Multisets.copyHighestCountFirst(HashMultiset.create(waiting.values()))
                .entrySet()) {
            if (forgotten < WAITING_MAX / 2) {
                heaviest.add(each.getElement());
                forgotten += each.getCount();
            }
        }
        waiting.values().removeIf(heaviest::contains);
        return false;
    }

    List<Total> take() {
        Map<String, List<Total>> byUser = new LinkedHashMap<>();
        waiting.forEach((total, user) ->
                byUser.computeIfAbsent(user, first -> new ArrayList<>()).add(total));
        List<Total> taken = new ArrayList<>();
        for (int turn = 0; taken.size() < TAKEN_MAX && !byUser.isEmpty(); turn++) {
            for (List<Total> totals : Iterables.limit(byUser.values(), TAKEN_MAX - taken.size())) {
                taken.add(totals.get(turn));
            }
            int served = turn + 1;
            byUser.values().removeIf(totals -> totals.size() == served);
        }
        taken.forEach(waiting::remove);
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
            if (outline != null && !total.reaction.isEmpty()) {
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
                summary.addTotals(totals.setSerial(serial).setExpiresInMs(outline.getExpiresInMs()));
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
