package dev.skein.replication.nodelog;

import java.util.function.BooleanSupplier;

/**
 * What the node tells the log about reclaiming. Asked from the maintenance thread; must answer at once.
 *
 * @param anyOrder segments may be removed from the middle of the log; the first release cannot open such a log
 * @param shortOfSpace the disk is so full that free space matters more than the cost of copying
 */
public record ReclaimConditions(BooleanSupplier anyOrder, BooleanSupplier shortOfSpace) {

    /** Feature level 1 and enough free space. */
    public static final ReclaimConditions NONE = new ReclaimConditions(() -> false, () -> false);
}
