/**
 * Webhooks: consumer groups whose workers are the storage nodes themselves.
 *
 * <p>Every storage node whose allow-list matches a webhook's URL joins the group as one worker. The shards' leaders
 * share the messages among these workers and take them back from a node that fails, so the nodes need no coordination
 * of their own. Start at {@code WebhookHost}, whose thread owns all mutable state of this package.
 */
@NullMarked
package dev.skein.server.consumer.webhook;

import org.jspecify.annotations.NullMarked;
