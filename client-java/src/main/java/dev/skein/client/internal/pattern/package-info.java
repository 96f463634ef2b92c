/**
 * Pattern subscriptions. {@link PatternStream} belongs to the client's loop and reconnects; {@link
 * RunningPatternSubscription} calls the listener. Start at {@link PatternSubscriptions}.
 */
@NullMarked
package dev.skein.client.internal.pattern;

import org.jspecify.annotations.NullMarked;
