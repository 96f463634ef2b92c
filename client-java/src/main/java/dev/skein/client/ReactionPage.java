package dev.skein.client;

import java.util.List;
import java.util.Optional;

/** Users who have added a reaction, oldest first. A page may be empty and still have a next one. */
public record ReactionPage(List<String> users, Optional<ReactionQuery> next) {

    public ReactionPage {
        users = List.copyOf(users);
    }
}
