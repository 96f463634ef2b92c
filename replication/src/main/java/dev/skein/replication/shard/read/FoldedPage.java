package dev.skein.replication.shard.read;

import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.replication.shard.change.ChangeRows;
import java.util.List;
import java.util.Map;

/**
 * A page of folded history as it is for every viewer. Immutable.
 *
 * @param reactions what each reaction total of the page stands for, in the page's order
 * @param folded by serial, the messages that do not expire
 * @param isLasting whether only an entry of the log can change the page, and the passing of time cannot
 */
record FoldedPage(
        FoldedHistoryResponse shared,
        List<ChangeRows.Reaction> reactions,
        Map<Long, Folded> folded,
        boolean isLasting) {

    /**
     * A message, and the row of the index that it was folded from. In one epoch, an equal row gives an equal message.
     *
     * @param reactions the hashes of its reactions, in the message's order
     */
    @SuppressWarnings("ArrayRecordComponent") // Nothing compares these records.
    record Folded(byte[] row, FoldedMessage message, List<Long> reactions) {}
}
