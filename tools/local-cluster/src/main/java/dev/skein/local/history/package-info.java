/**
 * What clients and replicas of a cluster have seen, in compact tables, for the checkers to judge afterwards. Any thread may record; the
 * checkers read when nobody records any more. Start reading with {@link dev.skein.local.history.History}.
 */
@NullMarked
package dev.skein.local.history;

import org.jspecify.annotations.NullMarked;
