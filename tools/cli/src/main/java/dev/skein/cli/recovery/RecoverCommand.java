package dev.skein.cli.recovery;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.options.Confirmation;
import dev.skein.cli.output.Output;
import dev.skein.cli.rpc.OperatorCalls;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.proto.admin.v1.RecoverRequest;
import dev.skein.proto.admin.v1.RecoverResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Forces the groups that have lost their quorum to continue from the survivors. */
@Command(
        name = "recover",
        description = "Resumes service after a majority of voters is gone for good. Messages that no survivor has are"
                + " lost, and the lost nodes can never return with their data. Start with --dry-run.")
public final class RecoverCommand implements Callable<Integer> {

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Option(names = "--lost", paramLabel = "NODE", split = ",", description = "Nodes that are gone for good.")
    private List<String> lostNodes = new ArrayList<>();

    @Option(
            names = "--lost-region",
            paramLabel = "REGION",
            split = ",",
            description = "Regions of which every node is gone for good.")
    private List<String> lostRegions = new ArrayList<>();

    @Option(
            names = "--home-region",
            paramLabel = "REGION",
            description = "The new home of namespaces whose home region cannot hold their voters any more. Default:"
                    + " only those whose home has no node left move, to the region with the most zones.")
    private @Nullable String homeRegion;

    @Option(
            names = "--dry-run",
            description = "Only show the best surviving replicas and what may be lost. Without --lost and"
                    + " --lost-region, all nodes that do not respond count as lost.")
    private boolean dryRun;

    @Override
    public Integer call() {
        Output output = cluster.output();
        RecoverRequest request = RecoverRequest.newBuilder()
                .addAllLostNodes(lostNodes)
                .addAllLostRegions(lostRegions)
                .setHomeRegion(homeRegion == null ? "" : homeRegion)
                .build();
        RecoverRequest preview = request.toBuilder().setDryRun(true).build();
        try (SkeinClient client = cluster.connect()) {
            OperatorCalls calls = new OperatorCalls(client);
            RecoverResponse plan = BlockingClient.await(calls.recover(preview));
            if (dryRun || ReportFormat.changesNothing(plan)) {
                new ReportFormat(plan, dryRun).print(output);
                return 0;
            }
            requireNamed(plan);
            confirmation.require(new ReportFormat(plan, true).lines(), "Fence the lost nodes and force the recovery?");
            int left = plan.getShardsCount() + plan.getShardsLeft();
            do {
                output.note("recovering; " + left + " shards to go");
                RecoverResponse done = BlockingClient.await(calls.recover(request));
                new ReportFormat(done, false).print(output);
                left = done.getShardsLeft();
            } while (left > 0);
            return 0;
        }
    }

    /** A node that does not respond may only be slow, so it is never declared lost by default. */
    private void requireNamed(RecoverResponse plan) {
        if (lostNodes.isEmpty()
                && lostRegions.isEmpty()
                && !plan.getLostNodesList().isEmpty()) {
            throw new IllegalArgumentException("--lost: not given (expected: the nodes that are gone for good; "
                    + String.join(",", plan.getLostNodesList()) + " do not respond); nothing was changed");
        }
    }
}
