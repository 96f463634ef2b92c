/** The options, reports and errors of backups. Options and reports are immutable. */
@NullMarked
package dev.skein.backup.model;

import org.jspecify.annotations.NullMarked;
