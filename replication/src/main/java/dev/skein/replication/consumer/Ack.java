package dev.skein.replication.consumer;

/** Acknowledges the messages of a lease up to and including a serial, and renews the lease for the rest. */
public record Ack(long lease, long throughSerial) {}
