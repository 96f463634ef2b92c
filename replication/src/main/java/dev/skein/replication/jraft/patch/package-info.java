/**
 * Changes to JRaft's behaviour, made from outside. Start with {@code GroupNode}, which intercepts incoming appends and
 * votes, and {@code AnswerFilter}, which intercepts responses. JRaft and the links call these classes from any thread.
 */
@NullMarked
package dev.skein.replication.jraft.patch;

import org.jspecify.annotations.NullMarked;
