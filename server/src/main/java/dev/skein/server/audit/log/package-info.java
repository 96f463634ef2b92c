/**
 * The audit log: who did which admin action, when, and with what outcome. The thread {@code skein-audit} owns the
 * files. Start reading with {@link dev.skein.server.audit.log.AuditLog}.
 */
@NullMarked
package dev.skein.server.audit.log;

import org.jspecify.annotations.NullMarked;
