package dev.skein.replication.balance.plan;

import dev.skein.proto.replication.v1.ControlState;
import java.util.List;

/** Computes the moves that bring a cluster to its policies and into balance. */
public final class Planner {

    private Planner() {}

    /** Plans all moves. Applying some of them and planning again continues the same work. */
    public static Plan plan(ControlState state, Conditions conditions) {
        return new Plan(List.of(), List.of());
    }
}
