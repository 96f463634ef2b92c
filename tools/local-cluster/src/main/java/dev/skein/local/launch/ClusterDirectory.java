package dev.skein.local.launch;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import dev.skein.core.Directories;
import dev.skein.local.process.ClusterException;
import dev.skein.local.process.OwnedProcess;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** A cluster's directory: state file, configurations, logs and the nodes' data. Safe for several threads and processes at once. */
public final class ClusterDirectory {

    /** Within this process; between processes the file lock does it. */
    private static final Object IN_PROCESS = new Object();

    /** A holder, because every client command asks for the running cluster, and Jackson is slow to load. */
    private static final class StateJson {
        /** Records as they are: their {@code isAlive()} and the like are questions, not properties. */
        static final ObjectMapper MAPPER = JsonMapper.builderWithJackson2Defaults()
                .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(Visibility.NONE))
                .enable(SerializationFeature.INDENT_OUTPUT)
                .build();
    }

    private final Path root;

    public ClusterDirectory(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    public Path root() {
        return root;
    }

    public Path config(String node) {
        return root.resolve("config").resolve(node + ".yaml");
    }

    Path log(String name) {
        return root.resolve("logs").resolve(name + ".log");
    }

    /** On the node's own disk, if it has one. */
    Path data(String node) {
        Path disk = disk(root, node);
        return Files.exists(disk) ? disk.resolve("data") : root.resolve("data").resolve(node);
    }

    /** Where a disk of the node's own is mounted in a cluster's directory. */
    public static Path disk(Path root, String node) {
        return root.resolve("disks").resolve(node);
    }

    Path wanPlan() {
        return root.resolve("config").resolve("wan.json");
    }

    public void create() throws IOException {
        for (String folder : new String[] {"config", "logs", "data"}) {
            Directories.makePrivate(Files.createDirectories(root.resolve(folder)));
        }
    }

    /** The state, or empty when no cluster was ever started here. */
    public Optional<ClusterState> read() throws IOException {
        if (!Files.exists(stateFile())) {
            return Optional.empty();
        }
        try {
            return Optional.of(StateJson.MAPPER.readValue(stateFile().toFile(), ClusterState.class));
        } catch (JacksonIOException failed) {
            throw failed.getCause();
        } catch (JacksonException malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }

    /** The nodes' client addresses, separated by commas; empty unless the cluster is running. */
    public Optional<String> runningEndpoints() {
        try {
            return Files.exists(stateFile()) && hasLiveProcess()
                    ? Optional.of(Files.readString(root.resolve("endpoints")).strip())
                    : Optional.empty();
        } catch (IOException | JacksonException unreadable) {
            // Client commands must work without it. The cluster's own commands report the failure.
            return Optional.empty();
        }
    }

    /** Every client command asks, so this avoids the start-up cost of data binding. */
    private boolean hasLiveProcess() {
        try (JsonParser state = new JsonFactory()
                .createParser(ObjectReadContext.empty(), stateFile().toFile())) {
            long pid = 0;
            while (state.nextToken() != null) {
                String field = state.currentToken().isNumeric() ? state.currentName() : "";
                if ("pid".equals(field)) {
                    pid = state.getLongValue();
                } else if ("startTime".equals(field) && new OwnedProcess(pid, state.getLongValue()).isAlive()) {
                    return true;
                }
            }
            return false;
        }
    }

    private static String endpoints(ClusterState state) {
        return state.nodes().stream().map(NodeRecord::client).collect(Collectors.joining(","));
    }

    /** The state of a cluster that must exist. */
    ClusterState require() throws IOException {
        return read().orElseThrow(
                        () -> new ClusterException("no cluster in " + root + " (start one with: skein cluster up)"));
    }

    /** Changes the state and answers the new one. */
    ClusterState update(UnaryOperator<ClusterState> change) throws IOException {
        synchronized (IN_PROCESS) {
            try (FileChannel channel = FileChannel.open(
                            root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    FileLock held = channel.lock()) {
                ClusterState changed = change.apply(require());
                write(changed);
                return changed;
            }
        }
    }

    /** Writes a first state, or replaces it. */
    void write(ClusterState state) throws IOException {
        Path next = root.resolve("cluster.json.next");
        Files.writeString(next, endpoints(state) + "\n");
        Files.move(next, root.resolve("endpoints"), StandardCopyOption.ATOMIC_MOVE);
        try {
            StateJson.MAPPER.writeValue(next.toFile(), state);
        } catch (JacksonIOException failed) {
            throw failed.getCause();
        }
        Files.move(next, stateFile(), StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }

    private Path stateFile() {
        return root.resolve("cluster.json");
    }
}
