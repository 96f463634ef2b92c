package dev.skein.server.consumer.webhook;

import dev.skein.proto.client.v1.Delivery;

/** A message or a gap that this node holds under a lease. */
record Leased(long epoch, Delivery delivery) {
    long id() {
        return delivery.getId();
    }

    int bytes() {
        return delivery.getSerializedSize();
    }
}
