package dev.skein.server.messaging.summary;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.replication.TailMessage;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.RoomChanges;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Decides which live messages of one channel its summarised subscriptions get: no reactions, read markers or changes
 * of participants, and a bounded number of users' ephemeral messages. Not thread-safe.
 */
public final class Thinning implements Predicate<TailMessage> {
    /** Per second of log time, or per summary if those are rarer. */
    static final int EPHEMERAL_MAX = 5;

    /** The same for one user, so that a user in a loop leaves the rest to others. */
    static final int EPHEMERAL_OF_USER_MAX = 2;

    private final Multiset<String> passed = HashMultiset.create(0);
    private final LongSupplier summaryIntervalMillis;
    private long second;

    public Thinning(LongSupplier summaryIntervalMillis) {
        this.summaryIntervalMillis = summaryIntervalMillis;
    }

    /** Whether summaries stand in for a stored message. */
    public static boolean omits(TailMessage message) {
        return isSummarised(message.stored().getBody().getChange());
    }

    static boolean isSummarised(Change change) {
        return ChangeKinds.isReaction(change.getKind())
                || ChangeKinds.isMarker(change)
                || (ChangeKinds.isOfRoom(change)
                        && !RoomChanges.isOfRoom(change.getRoom().getAction()));
    }

    @Override
    public boolean test(TailMessage message) {
        return message.ephemeral() ? passes(message) : !omits(message);
    }

    private boolean passes(TailMessage ephemeral) {
        MessageBody body = ephemeral.stored().getBody();
        if (isOfBackend(body)) {
            return true;
        }
        if (Math.abs(ephemeral.timeMillis() / 1_000 - second)
                >= Math.max(1, summaryIntervalMillis.getAsLong() / 1_000)) {
            second = ephemeral.timeMillis() / 1_000;
            passed.clear();
        }
        String user = Authors.user(body);
        return passed.size() < EPHEMERAL_MAX && passed.count(user) < EPHEMERAL_OF_USER_MAX && passed.add(user);
    }

    /** A guest has no user, but the gateway names its connection. */
    private static boolean isOfBackend(MessageBody body) {
        return body.getUser().isEmpty()
                && body.getHeadersList().stream()
                        .noneMatch(header -> header.getKey().equals(Authors.HEADER));
    }
}
