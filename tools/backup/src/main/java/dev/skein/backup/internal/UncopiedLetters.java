package dev.skein.backup.internal;

import com.google.common.collect.Iterables;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.proto.backup.v1.ExportRequest;
import dev.skein.proto.backup.v1.FailedMessage;
import dev.skein.proto.backup.v1.NamespaceRecord;
import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.wire.LetterIds;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Shards are copied at different times, so a group can be done with a message in one file while its dead letter is
 * missing from another. Once all are copied, this reads what has been added to the letters' shards since. No order of
 * copying could replace that, because two shards can hold each other's letters.
 */
final class UncopiedLetters {

    /** Keeps a namespace's record well below its size limit. Reached: a restore warns. */
    private static final int LISTED_MAX = 32_768;

    private static final int ATTEMPTS_MAX = 5;

    private final BackupCalls calls;
    private final boolean allowStale;
    private final FailedMessages failed = new FailedMessages(any -> true);

    UncopiedLetters(BackupCalls calls, boolean allowStale) {
        this.calls = calls;
        this.allowStale = allowStale;
    }

    /** The records of an increment, each with the messages of its groups whose letters the increment lacks. */
    List<NamespaceRecord> addTo(List<NamespaceRecord> copied) {
        Set<String> channels = copied.stream()
                .flatMap(namespace -> namespace.getGroupsList().stream())
                .flatMap(RestoredGroups::letterChannel)
                .collect(Collectors.toSet());
        for (NamespaceRecord namespace : copied) {
            channels.stream()
                    .filter(channel -> isIn(namespace, channel))
                    .flatMap(channel -> RestoredGroups.shardsOf(channel, namespace.getShardsList()).stream())
                    .distinct()
                    .forEach(shard -> readAfter(namespace, shard));
        }
        return copied.stream().map(this::withLetters).toList();
    }

    private NamespaceRecord withLetters(NamespaceRecord namespace) {
        List<FailedMessage> own = failed.all().stream()
                .filter(message -> isIn(namespace, message.getChannel()))
                .toList();
        return namespace.toBuilder()
                .addAllUncopiedLetters(Iterables.limit(own, LISTED_MAX))
                .setMoreUncopiedLetters(own.size() > LISTED_MAX)
                .build();
    }

    private void readAfter(NamespaceRecord namespace, ShardRecord shard) {
        ExportRequest request = ExportRequest.newBuilder()
                .setNamespace(namespace.getSpec().getName())
                .setNamespaceEpoch(namespace.getEpoch())
                .setShard(shard.getHeader().getShard())
                .setAfterEpoch(shard.getHeader().getEpoch())
                .setAfterIndex(shard.getThroughIndex())
                .setAllowStale(allowStale)
                .build();
        for (int attempt = 1; ; attempt++) {
            try (ExportStream stream = calls.export(request)) {
                read(stream);
                return;
            } catch (SkeinException broken) {
                if (broken.advice() == RetryAdvice.NEVER || attempt == ATTEMPTS_MAX) {
                    throw broken;
                }
            } catch (InvalidProtocolBufferException undecodable) {
                throw new IllegalStateException("a node exported a dead letter that cannot be decoded", undecodable);
            }
        }
    }

    /** The runs come first. */
    private void read(ExportStream stream) throws InvalidProtocolBufferException {
        ExportChunk chunk;
        do {
            chunk = stream.next();
            for (MessageRun run : chunk.getRunsList()) {
                if (LetterIds.isLetter(run.getProducer())) {
                    failed.addLetters(run);
                }
            }
        } while (chunk.getChannelsCount() == 0 && !chunk.hasEnd());
    }

    private static boolean isIn(NamespaceRecord namespace, String channel) {
        return channel.startsWith(namespace.getSpec().getName() + ":");
    }
}
