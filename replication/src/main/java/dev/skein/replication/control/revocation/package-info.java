/**
 * The table of revoked credentials in the control state. Start with {@code Revocations}, which reads it on any thread.
 * {@code RevocationEdit} makes the next version.
 */
@NullMarked
package dev.skein.replication.control.revocation;

import org.jspecify.annotations.NullMarked;
