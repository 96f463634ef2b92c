package dev.skein.replication.consumer;

import java.util.List;

/**
 * The outcome of a batch of acknowledgements.
 *
 * @param confirmed committed on a quorum and applied: these messages are never delivered again
 * @param fenced without effect, because their lease had ended
 */
public record AckResult(List<Ack> confirmed, List<Ack> fenced) {}
