package dev.skein.cli.backup;

import dev.skein.backup.store.ObjectStore;
import dev.skein.backup.store.S3Store;
import dev.skein.cli.output.Output;
import dev.skein.core.Checks;
import dev.skein.core.text.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The argument that names a backup: a directory, or a prefix in S3. */
final class BackupLocation {
    private static final Pattern URL = Pattern.compile("(?is)[a-z][a-z0-9+.-]+://.*|s3:.*");
    private static final Pattern S3 = Pattern.compile("(?i)s3://([\\w.-]{3,255})((?:/[^/\\p{Cntrl}]+){0,64})/*");

    @Parameters(
            paramLabel = "DIR",
            description =
                    "The backup: a directory, or s3://BUCKET/PREFIX. S3 uses the AWS settings, such as AWS_REGION, AWS_PROFILE and AWS_ENDPOINT_URL.")
    private String location = "";

    @Option(
            names = "--s3-path-style",
            description = "Put the bucket into the URL's path, as many self-hosted stores need.")
    private boolean pathStyle;

    @Option(
            names = "--s3-retry-for",
            paramLabel = "DURATION",
            description =
                    "How long a request is repeated while the store is unavailable; 0: give up at once. Default: 5m.")
    private String retryFor = "5m";

    /** Runs the operation that fits the location. */
    <T> T use(Output output, Function<Path, T> inDirectory, Function<ObjectStore, T> inStore) {
        if (!URL.matcher(location).matches()) {
            return inDirectory.apply(Path.of(location));
        }
        Matcher s3 = S3.matcher(location);
        Checks.check(
                s3.matches() && !location.matches(".*/\\.\\.?(/.*)?"),
                "DIR",
                location.replaceFirst("//.*@", "//***@"),
                "a directory, or s3://BUCKET/PREFIX");
        Duration patience = Durations.parseLimit("--s3-retry-for", retryFor);
        Consumer<String> onRetry = why ->
                output.note("The store is unavailable; retrying for up to " + Durations.format(patience) + ": " + why);
        try (S3Store store =
                new S3Store(s3.group(1), s3.group(2).replaceFirst("^/", ""), pathStyle, patience, onRetry)) {
            return inStore.apply(store);
        }
    }
}
