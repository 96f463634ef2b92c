package dev.skein.server.consumer.webhook;

import dev.skein.server.runtime.outbound.BackendClient;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * What a request's result means for its messages.
 *
 * @param reason for logs and dead letters; contains nothing of the response but its status
 * @param retryAfterMillis the delay that the endpoint asked for; 0 if none
 */
record Outcome(Kind kind, String reason, long retryAfterMillis) {
    private static final long RETRY_AFTER_MILLIS_MAX = Duration.ofDays(1).toMillis();

    enum Kind {
        /** 2xx. */
        DELIVERED,
        /** Any status that the other kinds do not name, also a redirect. One message may be the cause. */
        REFUSED,
        /** 413. */
        TOO_LARGE,
        /** 429: the endpoint works, and wants fewer requests. */
        THROTTLED,
        /** No response, or 502, 503 or 504. */
        UNAVAILABLE,
        /** 410: the endpoint wants no more requests. */
        GONE
    }

    static Outcome of(BackendClient.Result result, long nowMillis) {
        if (!(result instanceof BackendClient.Response response)) {
            return new Outcome(Kind.UNAVAILABLE, ((BackendClient.Failure) result).reason(), 0);
        }
        int status = response.status();
        Kind kind = switch (status) {
            case 410 -> Kind.GONE;
            case 413 -> Kind.TOO_LARGE;
            case 429 -> Kind.THROTTLED;
            case 502, 503, 504 -> Kind.UNAVAILABLE;
            default -> status / 100 == 2 ? Kind.DELIVERED : Kind.REFUSED;
        };
        long retryAfterMillis = Optional.ofNullable(response.headers().get("Retry-After"))
                .map(value -> parseRetryAfter(value.strip(), nowMillis))
                .orElse(0L);
        return new Outcome(
                kind,
                "HTTP " + status + (status / 100 == 3 ? " (redirects are not followed)" : ""),
                Math.max(0, Math.min(retryAfterMillis, RETRY_AFTER_MILLIS_MAX)));
    }

    /** Seconds or an HTTP date. Anything else is ignored. */
    private static long parseRetryAfter(String value, long nowMillis) {
        if (value.matches("\\d{1,15}")) {
            return Long.parseLong(value) * 1_000;
        }
        try {
            return ZonedDateTime.parse(value, DateTimeFormatter.RFC_1123_DATE_TIME)
                            .toInstant()
                            .toEpochMilli()
                    - nowMillis;
        } catch (DateTimeParseException invalid) {
            return 0;
        }
    }
}
