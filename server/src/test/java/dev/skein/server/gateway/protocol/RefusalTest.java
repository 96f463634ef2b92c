package dev.skein.server.gateway.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.proto.error.v1.Reason;
import dev.skein.server.gateway.http.HttpStatuses;
import io.netty.handler.codec.http.HttpStatusClass;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RefusalTest {

    @ParameterizedTest
    @EnumSource
    void onlyAnInternalErrorIsTheServersFailure(Refusal refusal) {
        assertEquals(
                refusal == Refusal.INTERNAL ? HttpStatusClass.SERVER_ERROR : HttpStatusClass.CLIENT_ERROR,
                HttpStatuses.of(Refusal.reasonOf(refusal.error())).codeClass());
    }

    @Test
    void aReasonWithoutACodeOfItsOwnIsTemporaryOnlyIfARetryCanSucceed() {
        assertEquals(Refusal.BAD_REQUEST, Refusal.of(Reason.REASON_MESSAGE_ID_CONFLICT));
        assertEquals(Refusal.INTERNAL, Refusal.of(Reason.REASON_NO_LEADER));
        assertEquals(Refusal.INTERNAL, Refusal.of(Reason.REASON_NAMESPACE_RESTORING));
    }
}
