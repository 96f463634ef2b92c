package dev.skein.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.S3Exception;

class S3RetriesTest {

    private final List<SdkException> reported = new ArrayList<>();
    private long nowMillis;

    private final TimeSource time = new TimeSource() {
        @Override
        public long wallMillis() {
            return nowMillis;
        }

        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(nowMillis);
        }
    };

    private final S3Retries retries =
            new S3Retries(Duration.ofMinutes(5), time, millis -> nowMillis += millis, reported::add);

    @Test
    void anOutageOfMinutesIsOutlastedAndReportedNowAndThen() {
        assertEquals("stored", callUntil(240_000, status(503)));
        assertTrue(reported.size() >= 10 && reported.size() <= 25, () -> "reports: " + reported.size());
    }

    @Test
    void aLongerOutageEndsWithItsFailure() {
        assertEquals(
                503,
                assertThrows(S3Exception.class, () -> callUntil(Long.MAX_VALUE, status(503)))
                        .statusCode());
        assertEquals(5, TimeUnit.MILLISECONDS.toMinutes(nowMillis));
    }

    @Test
    void aLostConnectionIsRetriedOnlyOnceTheStoreHasResponded() {
        SdkException refused = SdkClientException.create("Connection refused");
        assertThrows(SdkClientException.class, () -> callUntil(1, refused));
        assertThrows(S3Exception.class, () -> callUntil(1, status(403)));
        assertEquals(0, nowMillis);

        assertEquals("stored", callUntil(60_000, refused));
    }

    private String callUntil(long recoveredMillis, SdkException failure) {
        return retries.call(() -> {
            if (nowMillis < recoveredMillis) {
                throw failure;
            }
            return "stored";
        });
    }

    private static SdkException status(int code) {
        return S3Exception.builder().statusCode(code).build();
    }
}
