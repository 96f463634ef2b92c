package dev.skein.local.command;

import dev.skein.local.launch.ClusterState;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.process.Progress;
import dev.skein.proto.admin.v1.StatusResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.json.JsonMapper;

/** Shows what runs. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = "Shows nodes, leaders and outages. Exits with 1 if the cluster is not running.")
final class StatusCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        LocalCluster running = LocalCluster.attach(DataOption.of(spec), Progress.silent());
        ClusterState state = running.state();
        Optional<StatusResponse> status = status(running, state);
        if (json) {
            System.out.println(JsonMapper.builderWithJackson2Defaults()
                    .build()
                    .writerWithDefaultPrettyPrinter()
                    .writeValueAsString(ClusterTable.toJson(state, status)));
        } else {
            System.out.print(ClusterTable.of(state, status));
        }
        return state.isRunning() ? 0 : 1;
    }

    private static Optional<StatusResponse> status(LocalCluster running, ClusterState state) {
        if (!state.isRunning()) {
            System.err.println("the cluster in " + running.directory() + " is not running");
            return Optional.empty();
        }
        try {
            return Optional.of(running.status(false));
        } catch (IOException e) {
            System.err.println(e.getMessage());
            return Optional.empty();
        }
    }
}
