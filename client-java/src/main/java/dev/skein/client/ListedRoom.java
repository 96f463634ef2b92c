package dev.skein.client;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A room in a user's list. If the caller may not read its history, it has only the channel, role and activity.
 *
 * @param activity when its last message was published or the user joined, whichever is later
 * @param lastMessage the newest that the user may read, without reactions
 * @param lastMessageOmitted that message has more than 4 KiB or 64 appends, so its content is left out
 * @param unread other users' messages after the user's read marker, and after they joined
 * @param moreUnread counting stopped early: at 100, or after 500 messages including the user's own
 * @param markedUnread see {@link dev.skein.client.RoomChange#markUnread}
 * @param mentions unread messages and replies that mention the user or everybody; exact up to 1,000
 * @param firstMention the serial of the oldest of them
 * @param firstMentionThread the thread in which that one is a reply
 * @param favorite see {@link dev.skein.client.RoomChange#favorite}
 * @param silenced see {@link dev.skein.client.RoomChange#silenced}
 */
public record ListedRoom(
        Room room,
        Instant activity,
        Optional<FoldedMessage> lastMessage,
        boolean lastMessageOmitted,
        int unread,
        boolean moreUnread,
        boolean markedUnread,
        int mentions,
        OptionalLong firstMention,
        OptionalLong firstMentionThread,
        boolean favorite,
        boolean silenced) {}
