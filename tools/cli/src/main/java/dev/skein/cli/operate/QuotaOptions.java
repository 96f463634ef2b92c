package dev.skein.cli.operate;

import dev.skein.cli.output.Json;
import dev.skein.client.admin.NamespaceQuota;
import dev.skein.core.Checks;
import dev.skein.core.text.Sizes;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that set a namespace's quota. */
final class QuotaOptions {

    @Option(
            names = "--quota-stored-bytes",
            paramLabel = "SIZE",
            description = "Bytes of retained messages; 0: no limit.")
    private @Nullable String storedBytes;

    @Option(
            names = "--quota-writes-per-second",
            paramLabel = "N",
            description = "Messages and changes through each node; 0: no limit.")
    private @Nullable Integer writes;

    @Option(
            names = "--quota-connections",
            paramLabel = "N",
            description = "Connections of its users to each node; 0: no limit.")
    private @Nullable Integer connections;

    NamespaceQuota quota() {
        return new NamespaceQuota(
                storedBytes == null
                        ? OptionalLong.empty()
                        : OptionalLong.of(Sizes.parseLimit("--quota-stored-bytes", storedBytes)),
                count("--quota-writes-per-second", writes),
                count("--quota-connections", connections));
    }

    static Map<String, Object> json(NamespaceQuota quota) {
        return Json.of(
                "storedBytes",
                quota.storedBytes().orElse(0),
                "writesPerSecond",
                quota.writesPerSecond().orElse(0),
                "connections",
                quota.connections().orElse(0));
    }

    private static OptionalInt count(String name, @Nullable Integer given) {
        Checks.check(given == null || given >= 0, name, String.valueOf(given), "0 or more");
        return given == null ? OptionalInt.empty() : OptionalInt.of(given);
    }
}
