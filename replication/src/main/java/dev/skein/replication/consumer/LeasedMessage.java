package dev.skein.replication.consumer;

import com.google.protobuf.ByteString;

/**
 * A message of a lease.
 *
 * @param timeMillis log time
 * @param encoded serialised {@code skein.client.v1.StoredMessage}
 */
public record LeasedMessage(long serial, long timeMillis, ByteString encoded) {}
