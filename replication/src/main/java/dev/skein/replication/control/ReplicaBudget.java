package dev.skein.replication.control;

/** Limits the shard replicas on each node. */
public final class ReplicaBudget {

    /** The budget of a node that sets none: four namespaces of the largest size. */
    public static final int REPLICAS_DEFAULT = 4_096;

    private ReplicaBudget() {}
}
