package dev.skein.backup.store;

import dev.skein.core.TimeSource;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Repeats a request while the store is unavailable. The SDK's own attempts end within about a second, which is too soon
 * for a command that has run for hours. Every request of a backup may be repeated. Thread-safe.
 */
final class S3Retries {

    /** Waits; replaced in tests. */
    interface Pause {
        void sleep(long millis) throws InterruptedException;
    }

    private static final Set<Integer> TEMPORARY_STATUSES = Set.of(408, 429, 500, 502, 503, 504);
    private static final long PAUSE_MILLIS_MIN = 250;
    private static final long PAUSE_MILLIS_MAX = 10_000;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Duration patience;
    private final TimeSource time;
    private final Pause pause;
    private final Consumer<SdkException> listener;

    /** Before that, a failure to connect is more likely a wrong setting than an outage. */
    private volatile boolean hasResponded;

    // Guarded by this.
    private long nextReportNanos;

    /** @param listener is told now and then why requests are repeated */
    S3Retries(Duration patience, TimeSource time, Pause pause, Consumer<SdkException> listener) {
        this.patience = patience;
        this.time = time;
        this.pause = pause;
        this.listener = listener;
        this.nextReportNanos = time.nanoTime();
    }

    /** Throws the last failure, if it is permanent or has lasted too long. */
    <T> T call(Supplier<T> request) {
        long startNanos = time.nanoTime();
        for (long pauseMillis = PAUSE_MILLIS_MIN; ; pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX)) {
            try {
                T response = request.get();
                hasResponded = true;
                return response;
            } catch (SdkException failed) {
                if (!isTemporary(failed)
                        || Duration.ofNanos(time.nanoTime() - startNanos).compareTo(patience) >= 0) {
                    throw failed;
                }
                report(failed);
                sleep(ThreadLocalRandom.current().nextLong(pauseMillis / 2, pauseMillis), failed);
            }
        }
    }

    private boolean isTemporary(SdkException failure) {
        if (failure instanceof S3Exception refused) {
            hasResponded = true;
            AwsErrorDetails details = refused.awsErrorDetails();
            return TEMPORARY_STATUSES.contains(refused.statusCode())
                    || (details != null && "RequestTimeout".equals(details.errorCode()));
        }
        return hasResponded && !(failure instanceof AbortedException);
    }

    private synchronized void report(SdkException failure) {
        if (time.nanoTime() - nextReportNanos >= 0) {
            nextReportNanos = time.nanoTime() + REPORT_NANOS;
            listener.accept(failure);
        }
    }

    private void sleep(long millis, SdkException failure) {
        try {
            pause.sleep(millis);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw failure;
        }
    }
}
