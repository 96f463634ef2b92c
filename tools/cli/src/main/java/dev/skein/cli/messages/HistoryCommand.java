package dev.skein.cli.messages;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.MessageFormat;
import dev.skein.cli.output.Output;
import dev.skein.client.FoldedPage;
import dev.skein.client.FoldedQuery;
import dev.skein.client.Gap;
import dev.skein.client.HistoryPage;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.SkeinClient;
import dev.skein.client.SubscriptionEvent;
import dev.skein.core.Checks;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints a channel's history, page after page. */
@Command(name = "history", description = "Prints a channel's history.")
public final class HistoryCommand implements Callable<Integer> {

    private static final long LIMIT_DEFAULT = 100;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private MessageFormat format = new MessageFormat();

    @Parameters(
            index = "0",
            paramLabel = "CHANNEL",
            description = "namespace:name, or a name in the namespace default.")
    private String channel = "";

    @Option(
            names = "--from-serial",
            paramLabel = "N",
            description = "Start at this serial. Default: the oldest, or the newest with --backward.")
    private @Nullable Long from;

    @Option(names = "--backward", description = "Newest first.")
    private boolean backward;

    @Option(names = "--limit", paramLabel = "N", description = "Print at most this many messages. Default: 100.")
    private @Nullable Long limit;

    @Option(names = "--all", description = "Print every retained message.")
    private boolean all;

    @Option(names = "--allow-stale", description = "Read the nearest replica without asking the leader.")
    private boolean allowStale;

    @Option(names = "--folded", description = "Apply edits, appends and reactions, and print the newest message first.")
    private boolean folded;

    @Override
    public Integer call() {
        Checks.check(!all || limit == null, "--all, --limit", "both given", "one of them");
        long left = all ? Long.MAX_VALUE : limit == null ? LIMIT_DEFAULT : limit;
        Checks.check(left >= 1, "--limit", left, "1 or more; --all has no limit");
        Output output = cluster.output();
        format.prepare(output);
        try (SkeinClient client = cluster.connect()) {
            if (folded) {
                printFolded(client, output, left);
                return 0;
            }
            Optional<HistoryQuery> next = Optional.of(query());
            while (next.isPresent() && left > 0) {
                HistoryQuery page = next.get().withLimit((int) Math.min(left, HistoryQuery.LIMIT_MAX));
                HistoryPage answer = client.blocking().history(page);
                inOrder(answer).forEach(event -> format.print(output, event));
                left -= answer.messages().size();
                next = answer.next();
            }
            next.ifPresent(more -> output.note(
                    "skein: there are more messages; use --all, or continue with " + (backward ? "--backward " : "")
                            + "--from-serial " + more.fromSerial().orElseThrow()));
        }
        return 0;
    }

    private Stream<SubscriptionEvent> inOrder(HistoryPage page) {
        Comparator<SubscriptionEvent> bySerial = Comparator.comparingLong(
                event -> event instanceof Gap gap ? gap.firstSerial() : ((Message) event).serial());
        return Stream.<SubscriptionEvent>concat(page.gaps().stream(), page.messages().stream())
                .sorted(backward ? bySerial.reversed() : bySerial);
    }

    private void printFolded(SkeinClient client, Output output, long max) {
        FoldedQuery first = FoldedQuery.newest(channel)
                .withBefore(Math.max(0, query().fromSerial().orElse(-1) + 1));
        Optional<FoldedQuery> next = Optional.of(allowStale ? first.withLocalRead(0) : first);
        for (long left = max; next.isPresent() && left > 0; ) {
            FoldedPage page =
                    client.blocking().foldedHistory(next.get().withLimit((int) Math.min(left, HistoryQuery.LIMIT_MAX)));
            for (int i = page.messages().size() - 1; i >= 0; i--) {
                format.printFolded(output, page.messages().get(i));
            }
            left -= page.messages().size();
            next = page.older();
        }
        next.ifPresent(more -> output.note(
                "skein: there are more messages; use --all, or continue with --from-serial " + (more.before() - 1)));
    }

    private HistoryQuery query() {
        HistoryQuery query = backward ? HistoryQuery.newestFirst(channel) : HistoryQuery.oldestFirst(channel);
        query = from == null ? query : query.withFrom(from);
        return allowStale ? query.withStaleAllowed() : query;
    }
}
