package dev.skein.backup.model;

/**
 * The result of pruning a backup.
 *
 * @param incrementsRemoved how many fewer increments it has
 * @param messagesRemoved stored messages that it no longer holds
 * @param oldest its oldest increment now
 */
public record PruneReport(int incrementsRemoved, long messagesRemoved, BackupReport oldest) {}
