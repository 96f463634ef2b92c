package dev.skein.server.audit.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.CreateKeyResponse;
import dev.skein.proto.admin.v1.DeleteMessagesRequest;
import dev.skein.proto.admin.v1.RevokeKeyRequest;
import dev.skein.proto.admin.v1.SerialRange;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.StoredKey;
import org.junit.jupiter.api.Test;

class MessageTextTest {

    @Test
    void aNoticeIsLeftOut() {
        DeleteMessagesRequest request = DeleteMessagesRequest.newBuilder()
                .setChannel("chat:room")
                .setSerials(SerialRange.newBuilder().setFirst(3).setLast(4))
                .setNotice(MessageBody.newBuilder().setMessageId("private"))
                .build();

        assertEquals("chat:room", MessageText.target(request));
        assertEquals(
                "channel=chat:room serials.first=3 serials.last=4 notice=(omitted)", MessageText.ofRequest(request));
    }

    @Test
    void secretsAndHashesAreLeftOut() {
        ApiKey key = ApiKey.newBuilder().setId("abc").build();
        RevokeKeyRequest wholeKey =
                RevokeKeyRequest.newBuilder().setId("abc.private").build();

        assertEquals(
                "key.id=abc secret=(omitted)",
                MessageText.ofResponse(CreateKeyResponse.newBuilder()
                        .setKey(key)
                        .setSecret("private")
                        .build()));
        assertEquals(
                "key.id=abc hash=(omitted)",
                MessageText.ofRequest(StoredKey.newBuilder()
                        .setKey(key)
                        .setHash(ByteString.copyFromUtf8("private"))
                        .build()));
        assertEquals("id=abc.***", MessageText.ofRequest(wholeKey));
        assertEquals("abc.***", MessageText.target(wholeKey));
    }
}
