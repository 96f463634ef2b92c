package dev.skein.client;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A page of folded history.
 *
 * @param messages oldest first, without deleted and expired ones
 * @param position the page reflects exactly the changes up to here; subscribe after it
 * @param read the user's read marker; 0: none
 * @param older the query for the page before this one
 * @param newer the query for the page after this one. A page that was read with a {@code before} has none
 * @param anchor the serial of the message that the page was read around, if there is one
 */
public record FoldedPage(
        List<FoldedMessage> messages,
        Position position,
        long read,
        Optional<FoldedQuery> older,
        Optional<FoldedQuery> newer,
        OptionalLong anchor) {
    public FoldedPage {
        messages = List.copyOf(messages);
    }
}
