/**
 * The workload {@code chat}: what a chat application asks of Skein through each interface, and of PostgreSQL. Each
 * worker is a virtual thread with one request in flight. Start with {@link dev.skein.benchmarks.chat.ChatBench}.
 */
@NullMarked
package dev.skein.benchmarks.chat;

import org.jspecify.annotations.NullMarked;
