package dev.skein.backup.model;

/**
 * How far a backup, a verification or a restore has come.
 *
 * @param fraction an estimate from 0 to 1
 * @param messages copied or checked by this call so far
 * @param bytes their uncompressed size, with the channels' state
 */
public record BackupProgress(double fraction, long messages, long bytes) {}
