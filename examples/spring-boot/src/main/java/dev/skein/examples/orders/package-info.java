/**
 * A Spring Boot service that keeps the events of each order in a channel. It has no mutable state and never blocks a
 * thread. Start with {@link dev.skein.examples.orders.OrderController}.
 */
@NullMarked
package dev.skein.examples.orders;

import org.jspecify.annotations.NullMarked;
