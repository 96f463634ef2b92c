package dev.skein.server.gateway.session;

/** What every part of one session uses. The last two are shared by all sessions of the node. */
record SessionParts(ClientConnection client, SessionCredential credential, PushCaches pushes, Audience<?> audience) {}
