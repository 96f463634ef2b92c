package dev.skein.client.admin;

/** What a credential may allow. */
public enum Permission {
    /** Publishing. */
    PUBLISH,
    /** Following, from any position that is retained. */
    SUBSCRIBE,
    /** Reading pages of the past, and a channel's extent. */
    HISTORY,
    /** Seeing who is there. */
    PRESENCE,
    /** Operating the cluster; goes with the pattern {@code *} only. */
    ADMIN,
    /** Deleting and purging messages. {@link #ADMIN} implies neither this permission nor those below. */
    DELETE,
    /** Deleting namespaces; goes with the pattern {@code *} only, like those below. */
    DELETE_NAMESPACE,
    /** Reading all messages, namespace settings and hashed API keys for a backup. */
    BACKUP,
    /** Creating namespaces and API keys from a backup. */
    RESTORE,
    /** Forcing recovery from a lost quorum. */
    RECOVER,
    /** Reading the audit log. */
    AUDIT,
    /** Publishing messages with their original times. */
    IMPORT
}
