package dev.skein.replication.dispatch;

import dev.skein.core.Backoff;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ConsumerCommand;
import dev.skein.proto.replication.v1.ConsumerDrop;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.proto.replication.v1.ConsumerStart;
import dev.skein.replication.ScanEvent;
import dev.skein.replication.ScanPage;
import dev.skein.replication.ShardPosition;
import dev.skein.replication.ShardScanner;
import dev.skein.replication.consumer.GroupSpec;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** Makes a shard's stored groups follow the definitions: starts new generations and drops deleted groups. */
final class GroupLifecycle {

    /** A command is refused while this node's definitions are older than the shard's. */
    private final Backoff pauses = Backoff.withoutJitter(Duration.ofMillis(200), Duration.ofSeconds(30));

    private final ShardDispatch shard;
    private final Set<String> proposed = new HashSet<>();
    private long version;
    private long nextNanos;

    GroupLifecycle(ShardDispatch shard) {
        this.shard = shard;
    }

    void follow(long definitionsVersion, Map<String, GroupSpec> groups) {
        if (definitionsVersion != version) {
            version = definitionsVersion;
            pauses.reset();
            nextNanos = 0;
        }
        if (shard.nanos() < nextNanos) {
            return;
        }
        Map<String, ConsumerProgress> stored = shard.machine().consumers().headers();
        for (String name : stored.keySet()) {
            if (!groups.containsKey(name) && !proposed.contains(name)) {
                propose(
                        name,
                        ConsumerCommand.newBuilder()
                                .setDrop(ConsumerDrop.newBuilder().setDefinitionsVersion(version)));
            }
        }
        for (GroupSpec group : groups.values()) {
            if (!isStarted(group) && !proposed.contains(group.name())) {
                propose(group.name(), ConsumerCommand.newBuilder().setStart(start(group)));
            }
        }
    }

    boolean isStarted(GroupSpec group) {
        ConsumerProgress stored = shard.machine().consumers().headers().get(group.name());
        return stored != null && stored.getGeneration() == group.generation();
    }

    private ConsumerStart start(GroupSpec group) {
        return ConsumerStart.newBuilder()
                .setGeneration(group.generation())
                .setDefinitionsVersion(version)
                .setPattern(group.channels().toString())
                .setFloor(GroupLog.floor(startPosition(group)))
                .setVersion(ThreadLocalRandom.current().nextLong())
                .build();
    }

    private ShardPosition startPosition(GroupSpec group) {
        ShardScanner scanner = shard.machine().scanner();
        if (group.start().afterIndex() == 0) {
            return scanner.seek(group.start().sinceMillis());
        }
        ShardPosition byIndex = afterIndex(scanner, group);
        if (group.start().epoch() == shard.machine().epoch()) {
            return byIndex;
        }
        // A forced recovery may have shortened the log, so that new messages have indexes below the start.
        ShardPosition byTime = scanner.seek(group.start().sinceMillis());
        return byTime.shardSerial() <= byIndex.shardSerial() ? byTime : byIndex;
    }

    private static ShardPosition afterIndex(ShardScanner scanner, GroupSpec group) {
        // The shard serial at that index is unknown, but the first event of a scan from there reveals it.
        ScanPage page = scanner.scan(
                group.channels(), new ShardPosition(0, group.start().afterIndex() + 1, 0, 0), 1, 1);
        if (page.events().isEmpty()) {
            return page.next();
        }
        ScanEvent first = page.events().get(0);
        return first instanceof ScanEvent.Message message ? message.before() : first.after();
    }

    private void propose(String name, ConsumerCommand.Builder command) {
        proposed.add(name);
        shard.leadership().propose(command.setGroup(name).build(), refusal -> shard.execute(() -> done(name, refusal)));
    }

    private void done(String name, Optional<Error> refusal) {
        proposed.remove(name);
        if (refusal.isEmpty()) {
            pauses.reset();
        } else if (shard.nanos() >= nextNanos) {
            nextNanos = shard.nanos() + pauses.next().toNanos();
        }
        shard.tick();
    }
}
