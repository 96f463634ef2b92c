/**
 * A chat. Browsers publish and receive messages, history and presence at Skein's gateway. The backend issues their
 * tokens, moderates their messages in a publish hook, and archives all rooms as a worker of a consumer group.
 * Start with {@link dev.skein.examples.chat.ChatServer}.
 */
@NullMarked
package dev.skein.examples.chat;

import org.jspecify.annotations.NullMarked;
