package dev.skein.client;

import java.util.List;
import java.util.Optional;

/**
 * A page of folded history.
 *
 * @param messages oldest first, without deleted and expired ones
 * @param position the page reflects exactly the changes up to here; subscribe after it
 * @param read the user's read marker; 0: none
 * @param older the query for the page before this one
 */
public record FoldedPage(List<FoldedMessage> messages, Position position, long read, Optional<FoldedQuery> older) {
    public FoldedPage {
        messages = List.copyOf(messages);
    }
}
