package dev.skein.server.consumer.letters;

import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.proto.replication.v1.LetterWatch;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.consumer.ShardLetters;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * One pass over the dead-letter work of a shard that this node leads. It blocks a thread of the relay.
 *
 * @param own the shard's namespace
 * @param failures of the steps so far. The next pass repeats those steps
 */
record Pass(
        ShardReplica replica, ControlState state, Namespace own, LetterCommands commands, List<Throwable> failures) {

    ShardLetters letters() {
        return replica.letters();
    }

    /** Runs a step whose failure must not hold up the others, and returns whether it succeeded. */
    boolean attempt(Runnable step) {
        try {
            step.run();
            return true;
        } catch (CompletionException | ReplicationException failure) {
            failures.add(failure);
            return false;
        }
    }

    /** Applies a command in this shard. */
    void commit(LetterCommand.Builder command) {
        commands.await(replica.changeLetters(command.build()));
    }

    /** Sends watches to the shards of their originals, with one command for each shard. */
    void sendToSource(
            Namespace source,
            List<LetterWatch> watches,
            BiFunction<LetterCommand.Builder, List<LetterWatch>, LetterCommand.Builder> command) {
        Map<ShardId, List<LetterWatch>> byShard = watches.stream()
                .collect(Collectors.groupingBy(watch ->
                        LetterCommands.shardOf(source, watch.getOrigin().getChannel())));
        commands.await(CompletableFuture.allOf(byShard.values().stream()
                .map(some -> commands.send(
                        source, some.get(0).getOrigin().getChannel(), command.apply(LetterCommand.newBuilder(), some)))
                .toArray(CompletableFuture[]::new)));
    }
}
