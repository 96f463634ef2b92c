package dev.skein.client;

/** Receives the events and the summaries of one subscription, in order and one at a time. */
public interface SummaryListener extends SubscriptionListener {

    /** Called like {@link #onEvent}, after the messages that the summary is about. */
    void onSummary(Summary summary);
}
