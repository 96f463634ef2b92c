package dev.skein.local.launch;

import dev.skein.core.Checks;
import dev.skein.local.process.JavaCommand;
import dev.skein.local.process.JvmTuning;
import dev.skein.local.process.Lodging;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * How a node's process is run.
 *
 * @param mainClass called with {@code --config FILE}
 * @param heapMegabytes of the Java heap
 * @param moreJvmFlags appended to the launcher's own
 * @param nodeSettings further settings of every node's configuration, as they stand there
 * @param lodgings of those nodes that don't simply live on this machine
 * @param classPaths of those nodes that run another build than the launcher's
 */
public record NodeLaunch(
        String mainClass,
        int heapMegabytes,
        List<String> moreJvmFlags,
        Map<String, Object> nodeSettings,
        Map<String, Lodging> lodgings,
        Map<String, String> classPaths) {

    private static final String SERVER = "dev.skein.server.SkeinServerMain";
    private static final int HEAP_MEGABYTES = 160;

    public NodeLaunch {
        Checks.check(heapMegabytes >= 32 && heapMegabytes <= 65_536, "heap", heapMegabytes, "32 to 65536 MiB");
        moreJvmFlags = List.copyOf(moreJvmFlags);
        nodeSettings = Map.copyOf(nodeSettings);
        // A cluster's file may be of a time when there were none.
        lodgings = lodgings == null ? Map.of() : Map.copyOf(lodgings);
        classPaths = classPaths == null ? Map.of() : Map.copyOf(classPaths);
    }

    /** Many nodes on a small machine. */
    public static NodeLaunch small() {
        return new NodeLaunch(SERVER, HEAP_MEGABYTES, List.of(), Map.of(), Map.of(), Map.of());
    }

    public NodeLaunch withMain(String mainClass) {
        return new NodeLaunch(mainClass, heapMegabytes, moreJvmFlags, nodeSettings, lodgings, classPaths);
    }

    public NodeLaunch withHeapMegabytes(int heapMegabytes) {
        return new NodeLaunch(mainClass, heapMegabytes, moreJvmFlags, nodeSettings, lodgings, classPaths);
    }

    public NodeLaunch withMoreJvmFlags(List<String> flags) {
        return new NodeLaunch(mainClass, heapMegabytes, flags, nodeSettings, lodgings, classPaths);
    }

    public NodeLaunch withNodeSettings(Map<String, Object> settings) {
        return new NodeLaunch(mainClass, heapMegabytes, moreJvmFlags, settings, lodgings, classPaths);
    }

    public NodeLaunch withLodgings(Map<String, Lodging> lodgings) {
        return new NodeLaunch(mainClass, heapMegabytes, moreJvmFlags, nodeSettings, lodgings, classPaths);
    }

    public NodeLaunch withClassPaths(Map<String, String> classPaths) {
        return new NodeLaunch(mainClass, heapMegabytes, moreJvmFlags, nodeSettings, lodgings, classPaths);
    }

    String classPath(String node) {
        // Other main classes and the switch for mutations are not on a server's class path.
        String usual = NamedMutation.registration(moreJvmFlags)
                .map(directory -> JavaCommand.OWN_CLASS_PATH + File.pathSeparator + directory)
                .orElse(mainClass.equals(SERVER) ? JavaCommand.SERVER_CLASS_PATH : JavaCommand.OWN_CLASS_PATH);
        return classPaths.getOrDefault(node, usual);
    }

    Lodging lodging(String node) {
        return lodgings.getOrDefault(node, Lodging.PLAIN);
    }

    /** Flags that keep a node small, and send its connections through the WAN emulator if it can reach that. */
    List<String> jvmFlags(NodeRecord node) {
        List<String> flags = new ArrayList<>(List.of(
                "-Xms" + Math.min(heapMegabytes, 48) + "m",
                "-Xmx" + heapMegabytes + "m",
                "-XX:+UseSerialGC",
                "-Xss512k",
                // Its sampling wakes every process twenty times a second.
                "-XX:-UsePerfData",
                // The optimising compiler would take most of both cores for the first minutes of nine nodes.
                "-XX:TieredStopAtLevel=1",
                "-XX:MaxDirectMemorySize=64m",
                // Bytecode that was just compiled here: looking through it takes a seventh of a start's time.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-XX:ReservedCodeCacheSize=48m",
                // Saves two full collections during the start.
                "-XX:MetaspaceSize=80m",
                "-XX:MaxMetaspaceSize=96m",
                "-XX:+ExitOnOutOfMemoryError",
                "-Djava.awt.headless=true",
                "-Dio.netty.jfr.enabled=false",
                "-Dio.netty.allocator.numDirectArenas=2",
                "-Dio.netty.allocator.numHeapArenas=1"));
        flags.addAll(JvmTuning.flags());
        if (!lodging(node.id()).hasOwnNetwork()) {
            flags.addAll(JavaCommand.proxyFlags(node.proxyPort()));
        }
        flags.addAll(moreJvmFlags);
        return flags;
    }
}
