package dev.skein.backup.internal;

import dev.skein.backup.internal.SharedSerials.Prefix;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.replication.v1.ChannelState;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Function;

/**
 * What one history of a shard shares with its other ones, from any of which a namespace may have been copied. A message
 * that is older than the recovery between two histories belongs to both. So the newer one's first file is enough, and
 * pruning may have removed the older one. The heap holds two serials for each channel of that file.
 */
final class ShardLineage {

    private static final Prefix UNKNOWN = new Prefix(0, Long.MAX_VALUE);

    private final List<ShardFile> files;
    private final List<Long> epochs;
    private final long restoredEpoch;

    /** By epoch, then by channel. */
    private final Map<Long, Function<String, Prefix>> prefixes = new HashMap<>();

    /** @param files of the shard, oldest first; one of them has the restored epoch */
    ShardLineage(List<ShardFile> files, long restoredEpoch) {
        this.files = files;
        this.epochs = List.copyOf(epochsOf(files));
        this.restoredEpoch = restoredEpoch;
    }

    /** The epochs that a shard is known to have had, oldest first. The backup need not have files of all. */
    static SequencedSet<Long> epochsOf(List<ShardFile> files) {
        SequencedSet<Long> epochs = new LinkedHashSet<>();
        for (ShardFile file : files) {
            epochs.add(file.namespaceEpoch());
            file.record().getRecoveriesList().forEach(recovery -> epochs.add(recovery.getEpoch()));
            epochs.add(file.epoch());
        }
        return epochs;
    }

    /**
     * What a channel shares with its copy in another namespace. If the backup knows none of the copy's sources, it may
     * share everything that was copied.
     *
     * @param copyEpochs those of the other namespace, which are no sources
     */
    Prefix shared(ChannelState old, ChannelState copy, Set<Long> copyEpochs) {
        List<Position> sources = copy.getEpochsList().stream()
                .filter(each -> !copyEpochs.contains(each.getEpoch()))
                .toList();
        boolean related = sources.stream()
                .anyMatch(each -> epochs.contains(each.getEpoch()) || SharedSerials.serialIn(old, each.getEpoch()) > 0);
        long certain = 0;
        long possible = 0;
        for (Position source : sources) {
            Prefix prefix = related ? prefix(old.getChannel(), source.getEpoch()) : UNKNOWN;
            certain = Math.max(certain, Math.min(source.getSerial(), prefix.certain()));
            possible = Math.max(possible, Math.min(source.getSerial(), prefix.possible()));
        }
        return new Prefix(certain, possible);
    }

    private Prefix prefix(String channel, long epoch) {
        return epoch == restoredEpoch || !epochs.contains(epoch)
                ? Prefix.NONE
                : prefixes.computeIfAbsent(epoch, this::read).apply(channel);
    }

    private Function<String, Prefix> read(long other) {
        int older = Math.min(epochs.indexOf(other), epochs.indexOf(restoredEpoch));
        int newer = Math.max(epochs.indexOf(other), epochs.indexOf(restoredEpoch));
        ShardFile witness = files.stream()
                .filter(file -> epochs.indexOf(file.epoch()) >= newer)
                .findFirst()
                .orElseThrow();
        OptionalLong end = endOf(epochs.get(older), witness);
        if (end.isEmpty()) {
            return _ -> UNKNOWN;
        }
        Map<String, Prefix> found = readPrefixes(witness, end.getAsLong());
        return channel -> found.getOrDefault(channel, Prefix.NONE);
    }

    /** Without the time of its recovery, an epoch ends with its last file. */
    private OptionalLong endOf(long epoch, ShardFile later) {
        Optional<ShardFile> last =
                files.stream().filter(file -> file.epoch() == epoch).reduce((_, newer) -> newer);
        OptionalLong recorded = later.endOfEpoch(epoch);
        return recorded.isPresent() || last.isEmpty()
                ? recorded
                : OptionalLong.of(last.get().record().getTimeMs() + 1);
    }

    /** Between a channel's last old message and its first new one, the file has no message to tell by. */
    private static Map<String, Prefix> readPrefixes(ShardFile witness, long endMillis) {
        Map<String, Prefix> found = new HashMap<>();
        // Only a channel's first record has its serials.
        witness.forEachChannel(state -> found.putIfAbsent(state.getChannel(), new Prefix(0, state.getLastSerial())));
        ShardFile.forEachRun(
                List.of(witness),
                run -> found.computeIfPresent(
                        run.getChannel(),
                        (_, known) -> run.getTimeMs() < endMillis
                                ? new Prefix(run.getFirstSerial() + run.getBodiesCount() - 1, known.possible())
                                : new Prefix(known.certain(), Math.min(known.possible(), run.getFirstSerial() - 1))));
        return found;
    }
}
