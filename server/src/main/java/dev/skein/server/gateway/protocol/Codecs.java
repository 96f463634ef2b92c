package dev.skein.server.gateway.protocol;

/** The gateway's codecs. They hold no state. */
public final class Codecs {

    public static final JsonCodec JSON = new JsonCodec();
    public static final Codec PROTOBUF = new ProtobufCodec();

    /** For clients that only listen. */
    public static final Codec PUSHES = new PushCodec(JSON);

    private Codecs() {}
}
