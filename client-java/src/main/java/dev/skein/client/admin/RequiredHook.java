package dev.skein.client.admin;

/**
 * A hook that the cluster requires. A node that lacks it refuses users on its channels.
 *
 * @param event {@code subscribe} or {@code publish}
 * @param channels one pattern, such as {@code chat:*}
 */
public record RequiredHook(String event, String channels) {}
