package dev.skein.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.edge.v1.ClientInfo;
import java.util.Optional;

/** Reads who published a message: from a header that only a gateway can set, or else from the field {@code user}. */
public final class Authors {

    /** The header's value is a serialised {@link ClientInfo}. */
    public static final String HEADER = "skein-edge-info";

    private Authors() {}

    /** Empty for a message that a service published in its own name. */
    public static Optional<ClientInfo> of(MessageBody body) {
        return body.getHeadersList().stream()
                .filter(header -> header.getKey().equals(HEADER))
                .findFirst()
                .map(header -> parse(header.getValue()))
                .or(() -> body.getUser().isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                ClientInfo.newBuilder().setUser(body.getUser()).build()));
    }

    /** Empty for a guest, and for a service that named nobody. */
    public static String user(MessageBody body) {
        return of(body).map(ClientInfo::getUser).orElse("");
    }

    /** A header that was stored before its name was reserved may hold anything, and then names nobody. */
    public static ClientInfo parse(ByteString header) {
        try {
            return ClientInfo.parseFrom(header);
        } catch (InvalidProtocolBufferException another) {
            return ClientInfo.getDefaultInstance();
        }
    }
}
