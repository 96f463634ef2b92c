package dev.skein.client.admin;

/**
 * Whether a node may stop now.
 *
 * @param reason why not; empty if it may
 * @param unreplicated waiting cannot help, because the only groups at risk have fewer than three voters
 */
public record StopCheck(boolean safe, String reason, boolean unreplicated) {}
