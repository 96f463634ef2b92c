/**
 * What the dispatchers of a storage node need from the server: threads, the definitions of the consumer groups, and a
 * way to publish dead letters. Start at {@link dev.skein.server.dispatch.NodeDispatch}.
 */
@NullMarked
package dev.skein.server.dispatch;

import org.jspecify.annotations.NullMarked;
