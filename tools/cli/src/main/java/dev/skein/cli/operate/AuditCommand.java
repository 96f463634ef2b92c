package dev.skein.cli.operate;

import dev.skein.cli.messages.Times;
import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.AuditPage;
import dev.skein.client.admin.AuditQuery;
import dev.skein.client.admin.AuditRecord;
import dev.skein.core.Checks;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the audit log. */
@Command(name = "audit", description = "Prints who did which admin action, newest first.")
public final class AuditCommand implements Runnable {

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Option(names = "--since", paramLabel = "TIME", description = "From this time on, such as '2h ago' or 2026-01-31.")
    private @Nullable String since;

    @Option(names = "--until", paramLabel = "TIME", description = "Before this time.")
    private @Nullable String until;

    @Option(
            names = "--actor",
            paramLabel = "HOLDER",
            description = "Only this credential, as the column ACTOR shows it.")
    private String actor = "";

    @Option(
            names = "--action",
            paramLabel = "ACTION",
            description = "Only this action or group, such as key.create or key.")
    private String action = "";

    @Option(
            names = "--target",
            paramLabel = "NAME",
            description = "Only this channel, node, key, or namespace with its channels.")
    private String target = "";

    @Option(names = "--limit", paramLabel = "N", description = "At most this many records; 0: all. Default: 100.")
    private long limit = 100;

    @Override
    public void run() {
        Checks.check(limit >= 0, "--limit", limit, "0 or more");
        long left = limit == 0 ? Long.MAX_VALUE : limit;
        Optional<AuditQuery> query = Optional.of(query());
        Output output = cluster.output();
        try (SkeinClient client = cluster.connect()) {
            for (boolean first = true; query.isPresent() && left > 0; first = false) {
                AuditPage page = BlockingClient.await(client.admin()
                        .audit(query.get().withLimit((int) Math.min(left, AuditQuery.LIMIT_MAX))));
                print(output, page.records(), first);
                left -= page.records().size();
                warn(output, query.get(), page, left);
                query = page.next();
            }
        }
    }

    private AuditQuery query() {
        Clock local = Clock.system(ZoneId.systemDefault());
        AuditQuery query =
                AuditQuery.newest().withActor(actor).withAction(action).withTarget(target);
        if (since != null) {
            query = query.withSince(Times.parse("--since", since, local));
        }
        return until == null ? query : query.withUntil(Times.parse("--until", until, local));
    }

    private static void print(Output output, List<AuditRecord> records, boolean headings) {
        if (output.json()) {
            records.forEach(record -> output.print(json(record), ""));
            return;
        }
        var table = new Output.Table("TIME", "ACTOR", "FROM", "ACTION", "TARGET", "OUTCOME", "DETAILS");
        for (AuditRecord record : records) {
            boolean explained = record.outcome() == AuditRecord.Outcome.SUCCEEDED
                    || record.result().isEmpty();
            table.row(
                    record.time().truncatedTo(ChronoUnit.SECONDS),
                    orDash(record.actor()),
                    orDash(record.address()),
                    record.action(),
                    orDash(record.target()),
                    record.outcome(),
                    (record.details() + (explained ? "" : " (" + record.result() + ")")).strip());
        }
        table.lines().stream().skip(headings ? 0 : 1).forEach(output::line);
    }

    private static void warn(Output output, AuditQuery query, AuditPage page, long left) {
        if (!page.unreachableNodes().isEmpty()) {
            output.note("skein: the newest records of " + String.join(", ", page.unreachableNodes())
                    + " may be missing: not reachable");
        }
        if (page.next().isPresent() && left == 0) {
            output.note("skein: there are older records; raise --limit");
        }
        page.droppedThrough()
                .filter(dropped -> page.next().isEmpty()
                        && !query.since().orElse(Instant.EPOCH).isAfter(dropped))
                .ifPresent(
                        dropped -> output.note("skein: records up to " + dropped + " were dropped to bound the log"));
    }

    private static Map<String, Object> json(AuditRecord record) {
        return Json.of(
                "id",
                record.id(),
                "timeMs",
                record.time().toEpochMilli(),
                "node",
                record.node(),
                "actor",
                record.actor(),
                "address",
                record.address(),
                "action",
                record.action(),
                "target",
                record.target(),
                "details",
                record.details(),
                "outcome",
                record.outcome().name(),
                "result",
                record.result());
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
