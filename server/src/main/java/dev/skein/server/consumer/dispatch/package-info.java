/**
 * What the dispatchers of a storage node need from the server: threads, the definitions of the consumer groups, and a
 * way to publish dead letters. Start at {@link dev.skein.server.consumer.dispatch.NodeDispatch}.
 */
@NullMarked
package dev.skein.server.consumer.dispatch;

import org.jspecify.annotations.NullMarked;
