/**
 * The audit log: who did which admin action, when, and with what outcome. One thread owns the files. Start reading with
 * {@link dev.skein.server.audit.Audit}.
 */
@NullMarked
package dev.skein.server.audit;

import org.jspecify.annotations.NullMarked;
