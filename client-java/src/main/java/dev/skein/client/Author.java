package dev.skein.client;

/**
 * Who published a message, as the server recorded it. A user cannot forge it. In a namespace with changes, a service
 * may name any user.
 *
 * @param user the subject of the credential; empty for a guest
 * @param client the id of the connection; empty at the gRPC port
 * @param info the {@code info} of the connection's token or connect hook, usually JSON; may be empty
 * @param channelInfo the same of its subscription to the channel
 */
public record Author(String user, String client, Payload info, Payload channelInfo) {}
