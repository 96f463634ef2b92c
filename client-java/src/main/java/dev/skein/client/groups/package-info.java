/**
 * Creating and operating consumer groups and webhooks. Start at {@link Groups}. Workers join a group with {@code
 * SkeinClient.consume}.
 */
@NullMarked
package dev.skein.client.groups;

import org.jspecify.annotations.NullMarked;
