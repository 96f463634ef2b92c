package dev.skein.replication;

import dev.skein.proto.node.v1.RankedRoom;
import java.util.Comparator;

/** The order of a user's rooms, on which the replicas and the node that merges their pages must agree. */
public final class RoomOrder {

    public static final Comparator<RankedRoom> LATEST_FIRST = Comparator.comparing(RankedRoom::getFavorite)
            .thenComparingLong(RankedRoom::getActivityMs)
            .reversed()
            .thenComparing(RankedRoom::getChannel);

    private RoomOrder() {}
}
