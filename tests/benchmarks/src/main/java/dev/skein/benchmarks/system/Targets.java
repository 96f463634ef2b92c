package dev.skein.benchmarks.system;

import dev.skein.benchmarks.harness.Target;
import dev.skein.benchmarks.peers.KafkaTarget;
import dev.skein.benchmarks.peers.NatsTarget;
import dev.skein.core.Checks;
import dev.skein.local.run.ReleasedBuild;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** All targets. */
public final class Targets {

    /** The one that the others are compared with. */
    public static final String SKEIN = "skein";

    private final SkeinJvm jvm;
    private final boolean toLeaders;
    private final Path kafkaJars;

    /**
     * @param jvm of Skein's servers
     * @param toLeaders whether Skein's client publishes straight to the leaders
     * @param kafkaJars folder with Kafka's brokers, which may not exist
     */
    public Targets(SkeinJvm jvm, boolean toLeaders, Path kafkaJars) {
        this.jvm = jvm;
        this.toLeaders = toLeaders;
        this.kafkaJars = kafkaJars;
    }

    public Target skein() {
        return new SkeinTarget(SKEIN, jvm, toLeaders);
    }

    /** The servers of a release, with today's client. Its name makes it a peer. */
    public List<Target> release(String commit, ReleasedBuild build) throws IOException {
        SkeinJvm released = jvm.of(build);
        return List.of(new SkeinTarget(commit, released, toLeaders), new SkeinWanTarget(commit, released));
    }

    /** Skein in circumstances that one workload is about. */
    public List<Target> variants() {
        return List.of(new SkeinRegionsTarget(jvm), new SkeinWanTarget(SKEIN, jvm));
    }

    /** @throws IllegalArgumentException naming the known ones */
    public Target peer(String name) {
        return switch (name) {
            case "kafka" -> new KafkaTarget(kafkaJars);
            case "nats" -> new NatsTarget();
            default -> throw new IllegalArgumentException(Checks.text("peers", name, "kafka or nats"));
        };
    }
}
