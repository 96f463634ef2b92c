package dev.skein.backend;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * What a message changes.
 *
 * @param kind edit, append, delete, react, unreact, read or room
 * @param target the serial of the original message
 * @param room with the kind room: its {@code action}, {@code user} and other fields, named as in the server API
 */
public record MessageChange(
        String kind,
        long target,
        @Nullable String reaction,
        boolean moderator,
        @Nullable JsonNode room) {}
