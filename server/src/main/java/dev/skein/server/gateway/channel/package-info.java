/**
 * Channel rules, history and member reads, shared by sessions, feeds and the server API. Thread-safe. Start with
 * {@code ChannelRules}.
 */
@NullMarked
package dev.skein.server.gateway.channel;

import org.jspecify.annotations.NullMarked;
