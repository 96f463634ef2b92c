/**
 * A chat. The backend issues tokens and publishes messages under the sender's verified name. Browsers receive messages,
 * history and presence from Skein's gateway. The backend has no mutable state, and any HTTP thread may serve a request.
 * Start with {@link dev.skein.examples.chat.ChatServer}.
 */
@NullMarked
package dev.skein.examples.chat;

import org.jspecify.annotations.NullMarked;
