package dev.skein.backup.store;

import dev.skein.core.TimeSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/** A prefix in S3 or a compatible store. The AWS SDK finds the region and the endpoint. */
public final class S3Store implements ObjectStore, AutoCloseable {
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int PRECONDITION_FAILED = 412;
    private static final int RANGE_NOT_SATISFIABLE = 416;

    /** A socket has no timeout for writing, so an upload to a stalled server needs this one. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(2);

    private final S3Client s3;
    private final String bucket;
    private final String root;
    private final S3Retries retries;

    /**
     * @param prefix without a slash at either end; may be empty
     * @param pathStyle whether the bucket is in the URL's path, as many self-hosted stores need
     * @param retryFor how long a request is repeated while the store is unavailable
     * @param onRetry is told now and then why requests are repeated
     */
    public S3Store(String bucket, String prefix, boolean pathStyle, Duration retryFor, Consumer<String> onRetry) {
        this.retries = new S3Retries(
                retryFor, TimeSource.system(), Thread::sleep, failure -> onRetry.accept(describe(failure)));
        this.bucket = bucket;
        this.root = prefix.isEmpty() ? "" : prefix + "/";
        AwsSettings aws = AwsSettings.ofProcess();
        Apache5HttpClient.Builder http = Apache5HttpClient.builder();
        aws.trustManagers().ifPresent(trusted -> http.tlsTrustManagersProvider(() -> trusted));
        try {
            // Many compatible stores refuse the SDK's trailing checksums. Uploads carry Content-MD5 instead.
            s3 = S3Client.builder()
                    .httpClientBuilder(http)
                    .credentialsProvider(aws.credentials())
                    .forcePathStyle(pathStyle)
                    .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                    .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                    .overrideConfiguration(settings -> settings.apiCallAttemptTimeout(ATTEMPT_TIMEOUT))
                    .build();
        } catch (SdkException unusable) {
            throw new IllegalArgumentException(describe(unusable), unusable);
        }
    }

    @Override
    public byte[] read(String key, long offset, int length) throws IOException {
        try {
            return retries.call(() -> s3.getObjectAsBytes(get ->
                            get.bucket(bucket).key(root + key).range("bytes=" + offset + "-" + (offset + length - 1))))
                    .asByteArrayUnsafe();
        } catch (NoSuchKeyException missing) {
            throw new NoSuchFileException(key);
        } catch (SdkException failed) {
            tolerate(failed, RANGE_NOT_SATISFIABLE);
            return new byte[0];
        }
    }

    @Override
    public Optional<String> version(String key) throws IOException {
        try {
            return Optional.of(retries.call(
                            () -> s3.headObject(head -> head.bucket(bucket).key(root + key)))
                    .eTag());
        } catch (SdkException failed) {
            tolerate(failed, NOT_FOUND);
            return Optional.empty();
        }
    }

    @Override
    public void write(String key, byte[] bytes) throws IOException {
        try {
            retries.call(() -> s3.putObject(put(key, bytes).build(), RequestBody.fromBytes(bytes)));
        } catch (SdkException failed) {
            throw failure(failed);
        }
    }

    @Override
    public boolean writeIf(String key, byte[] bytes, Optional<String> version) throws IOException {
        PutObjectRequest.Builder put = put(key, bytes);
        version.ifPresentOrElse(put::ifMatch, () -> put.ifNoneMatch("*"));
        try {
            retries.call(() -> s3.putObject(put.build(), RequestBody.fromBytes(bytes)));
            return true;
        } catch (SdkException failed) {
            tolerate(failed, PRECONDITION_FAILED, CONFLICT);
            return false;
        }
    }

    @Override
    public Stream<String> list(String prefix) {
        return Stream.iterate(
                        Optional.of(page(prefix, null)),
                        Optional::isPresent,
                        page -> page.filter(ListObjectsV2Response::isTruncated)
                                .map(last -> page(prefix, last.nextContinuationToken())))
                .flatMap(page -> page.orElseThrow().contents().stream())
                .map(object -> object.key().substring(root.length()));
    }

    @Override
    public void delete(String key) throws IOException {
        try {
            retries.call(() -> s3.deleteObject(delete -> delete.bucket(bucket).key(root + key)));
        } catch (SdkException failed) {
            tolerate(failed, NOT_FOUND);
        }
    }

    @Override
    public void close() {
        s3.close();
    }

    @Override
    public String toString() {
        return ("s3://" + bucket + "/" + root).replaceFirst("/$", "");
    }

    private ListObjectsV2Response page(String prefix, @Nullable String token) {
        try {
            return retries.call(() -> s3.listObjectsV2(
                    list -> list.bucket(bucket).prefix(root + prefix).continuationToken(token)));
        } catch (SdkException failed) {
            throw new UncheckedIOException(failure(failed));
        }
    }

    private PutObjectRequest.Builder put(String key, byte[] bytes) {
        return PutObjectRequest.builder().bucket(bucket).key(root + key).contentMD5(Md5Utils.md5AsBase64(bytes));
    }

    private static void tolerate(SdkException failed, Integer... statuses) throws IOException {
        if (!(failed instanceof S3Exception refused && List.of(statuses).contains(refused.statusCode()))) {
            throw failure(failed);
        }
    }

    private static IOException failure(SdkException cause) {
        return new IOException(describe(cause), cause);
    }

    /** The SDK's own message for a missing region lists every provider that it tried. */
    private static String describe(SdkException failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof S3Exception refused) {
            var details = refused.awsErrorDetails();
            return "HTTP " + refused.statusCode()
                    + (details == null || details.errorCode() == null
                            ? ""
                            : " " + details.errorCode()
                                    + (details.errorMessage() == null ? "" : ": " + details.errorMessage()))
                    + (refused.statusCode() == 403
                            ? " (expected: AWS credentials that may list, get, put and delete objects there)"
                            : "");
        }
        if (message.startsWith("Unable to load region")) {
            return "AWS_REGION: missing (expected: the bucket's region, such as us-east-1, or a profile with one)";
        }
        if (message.startsWith(AwsSettings.CREDENTIALS)) {
            return message;
        }
        if (Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(SSLHandshakeException.class::isInstance)) {
            return message + "; to trust a private certificate authority, name its PEM file in AWS_CA_BUNDLE";
        }
        return message + "; check AWS_ENDPOINT_URL, and whether the store needs --s3-path-style";
    }
}
