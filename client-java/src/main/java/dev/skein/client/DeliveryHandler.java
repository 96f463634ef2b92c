package dev.skein.client;

/** Handles the messages of a consumer group. */
@FunctionalInterface
public interface DeliveryHandler {
    /**
     * Handles one message, and may block. Returning acknowledges it, unless the handler has settled it or
     * acknowledgement is manual. Throwing rejects it.
     *
     * <p>Calls run in parallel, up to the worker's concurrency. In an ordered group, a channel's next message comes
     * only after this call has returned and its message was acknowledged.
     */
    void handle(Delivery delivery) throws Exception;
}
