/**
 * The commands that publish and read messages. They run on the main thread; a subscription prints from the client's
 * callback thread. Start reading with {@link dev.skein.cli.messages.PublishCommand}.
 */
@NullMarked
package dev.skein.cli.messages;

import org.jspecify.annotations.NullMarked;
