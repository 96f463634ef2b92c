package dev.skein.cli.backup;

import dev.skein.backup.model.BackupOptions;
import dev.skein.core.text.Sizes;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The rate limit of a backup or a restore. */
final class RateOption {

    @Option(
            names = "--rate",
            paramLabel = "SIZE",
            description = "Most uncompressed bytes per second; 0: unlimited. Default: 128MiB.")
    private @Nullable String rate;

    long bytesPerSecond() {
        return rate == null
                ? BackupOptions.BYTES_PER_SECOND_DEFAULT
                : Sizes.parseLimit("--rate", rate.replaceFirst("/s$", ""));
    }
}
