package dev.skein.client.admin;

/**
 * What deleting a namespace would remove.
 *
 * @param namespace the namespace as it is
 * @param channels channels that retain messages
 * @param messages their retained serials, which include single messages that were deleted or have expired
 * @param shardsNotCounted shards that are missing from the counts or only partly counted, for lack of time or a replica
 */
public record NamespaceContents(Namespace namespace, long channels, long messages, int shardsNotCounted) {}
