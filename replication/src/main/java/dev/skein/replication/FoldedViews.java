package dev.skein.replication;

import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.node.v1.FoldedView;
import java.util.BitSet;

/** Turns a page of folded history that many users share into one user's page. */
public final class FoldedViews {
    private FoldedViews() {}

    public static FoldedHistoryResponse apply(FoldedHistoryResponse shared, FoldedView view) {
        if (view.getRead() == shared.getRead() && view.getOwn().isEmpty()) {
            return shared;
        }
        FoldedHistoryResponse.Builder page = shared.toBuilder().setRead(view.getRead());
        BitSet own = BitSet.valueOf(view.getOwn().asReadOnlyByteBuffer());
        for (int message = 0, bit = 0; bit < own.length(); message++) {
            for (int total = 0; total < shared.getMessages(message).getReactionsCount(); total++) {
                if (own.get(bit++)) {
                    page.getMessagesBuilder(message).getReactionsBuilder(total).setOwn(true);
                }
            }
        }
        return page.build();
    }
}
