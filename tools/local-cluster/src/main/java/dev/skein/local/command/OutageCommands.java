package dev.skein.local.command;

import dev.skein.core.Checks;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.PlaceName;
import dev.skein.local.launch.PlaceName.Kind;
import dev.skein.local.process.ClusterException;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Taking a region, a zone or a node out, and restoring it. */
abstract class OutageCommands {

    /** How a place is lost. */
    enum Mode {
        /** SIGKILL: the processes are gone, the system closes their sockets. */
        KILL,
        /** SIGSTOP: the processes and their sockets are there and silent. */
        PAUSE,
        /** The processes go on, but no byte crosses the place's border. */
        PARTITION
    }

    private static final String NAME = "A region (us), a zone (us/a or us a) or a node (us-a).";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    abstract Kind kind();

    @Command(mixinStandardHelpOptions = true, description = "Starts an outage that lasts until it is restored.")
    int outage(
            @Parameters(paramLabel = "NAME", arity = "1..2", description = NAME) List<String> name,
            @Option(
                            names = "--mode",
                            paramLabel = "MODE",
                            defaultValue = "kill",
                            description = "kill, pause or partition (default: ${DEFAULT-VALUE}).")
                    String mode)
            throws IOException {
        PlaceName place = place(name);
        LocalCluster running = attach();
        switch (mode(mode)) {
            case KILL -> running.kill(place);
            case PAUSE -> running.pause(place);
            case PARTITION -> running.partition(place);
        }
        System.err.println(
                place + " is out (" + mode + "); restore it with: skein " + kind().word() + " restore " + place.name());
        return 0;
    }

    @Command(mixinStandardHelpOptions = true, description = "Ends an outage or a drain.")
    int restore(@Parameters(paramLabel = "NAME", arity = "1..2", description = NAME) List<String> name)
            throws IOException {
        PlaceName place = place(name);
        boolean restored = attach().restore(place);
        System.err.println(restored ? place + " is back" : place + " has no outage; nothing to restore");
        return 0;
    }

    @Command(
            mixinStandardHelpOptions = true,
            description = "Moves leaderships and sessions to other nodes, without loss.")
    int drain(@Parameters(paramLabel = "NAME", arity = "1..2", description = NAME) List<String> name)
            throws IOException {
        attach().drain(place(name));
        return 0;
    }

    private LocalCluster attach() throws IOException {
        LocalCluster running = LocalCluster.attach(DataOption.of(spec), ClusterMain.toTerminal());
        if (!running.state().isRunning()) {
            throw new ClusterException("the cluster in " + running.directory() + " is not running");
        }
        return running;
    }

    private PlaceName place(List<String> name) {
        return new PlaceName(kind(), String.join("/", name));
    }

    private static Mode mode(String word) {
        for (Mode mode : Mode.values()) {
            if (mode.name().toLowerCase(Locale.ROOT).equals(word)) {
                return mode;
            }
        }
        throw new IllegalArgumentException(Checks.text("mode", word, "one of kill, pause, partition"));
    }

    /** {@code skein region}. */
    @Command(
            name = "region",
            mixinStandardHelpOptions = true,
            synopsisSubcommandLabel = "COMMAND",
            description = "Stops, restores or drains a region of the local cluster.")
    static final class Region extends OutageCommands {
        @Override
        Kind kind() {
            return Kind.REGION;
        }
    }

    /** {@code skein zone}. */
    @Command(
            name = "zone",
            mixinStandardHelpOptions = true,
            synopsisSubcommandLabel = "COMMAND",
            description = "Stops, restores or drains a zone of the local cluster.")
    static final class Zone extends OutageCommands {
        @Override
        Kind kind() {
            return Kind.ZONE;
        }
    }

    /** {@code skein node}. */
    @Command(
            name = "node",
            mixinStandardHelpOptions = true,
            synopsisSubcommandLabel = "COMMAND",
            description = "Stops, restores or drains a node of the local cluster.")
    static final class Node extends OutageCommands {
        @Override
        Kind kind() {
            return Kind.NODE;
        }
    }
}
