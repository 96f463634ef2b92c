/**
 * The replicated progress of consumer groups. A group has a floor in log order, and a row for each channel that is
 * ahead of the floor or behind it. The dispatcher on the shard's leader decides what to record; apply checks that its
 * commands form one chain, and records what retention removes too early.
 *
 * <p>Start with {@code ConsumerTable}, which the apply thread owns. {@code ConsumerReader} reads from any thread.
 */
@NullMarked
package dev.skein.replication.shard.consumer;

import org.jspecify.annotations.NullMarked;
