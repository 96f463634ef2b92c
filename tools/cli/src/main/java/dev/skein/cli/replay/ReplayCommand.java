package dev.skein.cli.replay;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.Output;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Replays recorded chat into a cluster. */
@Command(name = "replay", description = "Publishes a recorded chat at a chosen speed, and prints counts and latencies.")
public final class ReplayCommand implements Callable<Integer> {

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description =
                    "TSV of ts_ms, channel, sender, text; may be gzipped. Each line is published as {\"text\": ...} by its sender, or with the header sender if the namespace has no changes.")
    private Path file = Path.of("");

    @Option(
            names = "--speed",
            paramLabel = "N",
            defaultValue = "1",
            description = "Multiple of the recorded speed; 0: as fast as possible. Default: 1.")
    private double speed;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of clients. Each channel stays on one client. Default: 1.")
    private int clients;

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            defaultValue = "default",
            description = "Namespace of the channels; default: default.")
    private String namespace = "";

    @Option(names = "--limit", paramLabel = "N", description = "Stop after this many messages.")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--strict", description = "Stop at the first malformed line.")
    private boolean strict;

    @Override
    public Integer call() throws Exception {
        check(speed >= 0 && !Double.isNaN(speed), "--speed", speed, "0 or more");
        check(clients >= 1 && clients <= 64, "--clients", clients, "1 to 64");
        check(limit >= 1, "--limit", limit, "1 or more");
        check(Files.isReadable(file), "FILE", file, "a readable file");
        Output output = cluster.output();
        Replay.Plan plan = new Replay.Plan(file, namespace, speed, limit, strict);
        Replay.Result result;
        try (Replay replay = new Replay(plan, cluster.builder(), clients, output)) {
            result = replay.run();
        }
        output.print(result.json(), result.table());
        return result.failed() > 0 || result.unknown() > 0 || (strict && result.malformed() > 0)
                ? ExitCode.SOFTWARE
                : 0;
    }

    private static void check(boolean holds, String name, Object value, String expected) {
        if (!holds) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: " + expected + ")");
        }
    }
}
