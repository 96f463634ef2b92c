package dev.skein.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.edge.v1.ClientInfo;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads who published a message: from a header that only a gateway can set, or else from the field {@code user}. */
public final class Authors {

    /** The header's value is a serialised {@link ClientInfo}. */
    public static final String HEADER = "skein-edge-info";

    /** Of a {@link #hash}, before it is written in hexadecimal. */
    public static final int HASH_BYTES = 16;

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

    /**
     * The users whose erasure deletes a message: its author, and the user whom a room change names. A moderator's edit
     * stays, because removing it would bring back what it has replaced.
     */
    public static List<String> erasedWith(MessageBody body) {
        Change change = body.getChange();
        return change.getModerator() && change.getKind() == ChangeKind.CHANGE_KIND_EDIT
                ? List.of()
                : Stream.of(user(body), change.getRoom().getUser())
                        .filter(name -> !name.isEmpty())
                        .toList();
    }

    /** What stands for an erased user in the cluster's state and in backups. */
    public static String hash(String user) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(user.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest, 0, HASH_BYTES);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** A header that was stored before its name was reserved may hold anything, and then names nobody. */
    public static ClientInfo parse(ByteString header) {
        try {
            return ClientInfo.parseFrom(header);
        } catch (InvalidProtocolBufferException another) {
            return ClientInfo.getDefaultInstance();
        }
    }

    /** What stands for a user who was erased in one namespace. With an empty one, it is {@link #hash(String)}. */
    public static String hash(String namespace, String user) {
        return hash(namespace.isEmpty() ? user : namespace + "\0" + user);
    }
}
