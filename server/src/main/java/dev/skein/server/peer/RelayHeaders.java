package dev.skein.server.peer;

import io.grpc.Metadata;

/** The metadata of a relayed admin call. */
public final class RelayHeaders {

    /** The full name of the RPC. */
    public static final Metadata.Key<String> METHOD = key("skein-relay-method");
    /** The client's host, for the audit log. */
    public static final Metadata.Key<String> ADDRESS = key("skein-relay-address");
    /** The client's credential. */
    public static final Metadata.Key<String> AUTHORIZATION = key("authorization");
    /** A response header and a trailer: the version of the control state when each was sent. */
    public static final Metadata.Key<String> CONTROL_VERSION = key("skein-control-version");

    private RelayHeaders() {}

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
