package dev.skein.client;

/**
 * What a user has not read in all their rooms.
 *
 * @param unread messages in the rooms that are not silenced
 * @param mentions in all rooms
 * @param rooms that add to either, or are marked as unread
 * @param moreUnread a room has more unread messages than a list counts
 * @param partial a shard was unavailable, so rooms may be missing
 */
public record Totals(int unread, int mentions, int rooms, boolean moreUnread, boolean partial) {}
