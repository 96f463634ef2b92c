package dev.skein.client.admin;

/**
 * What a namespace uses.
 *
 * @param epoch tells it from an earlier namespace of the same name
 * @param storedBytes bytes of retained messages, counted once
 * @param messages all messages and changes that it has ever stored
 * @param connections open connections of its users, on the nodes that have responded
 * @param shardsNotCounted shards of which no replica has responded
 */
public record NamespaceUsage(
        String namespace,
        long epoch,
        long storedBytes,
        long messages,
        int connections,
        int shardsNotCounted,
        NamespaceQuota quota) {}
