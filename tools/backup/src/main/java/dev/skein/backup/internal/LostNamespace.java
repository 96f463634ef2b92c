package dev.skein.backup.internal;

import com.google.common.collect.Lists;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.internal.SharedSerials.Unrecorded;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.replication.v1.ControlRecovery;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A namespace that replaced an earlier one of the same name, until a forced recovery lost that change. Nothing else
 * makes the earlier namespace appear in a later increment.
 *
 * @param returned the earlier namespace in its first increment after the recovery
 * @param before the increments before that one, newest first
 */
record LostNamespace(NamespaceVersion returned, List<NamespaceVersion> before) {

    /** Those of one name, oldest first. The history is newest first. */
    static List<LostNamespace> in(List<NamespaceVersion> history) {
        List<LostNamespace> found = new ArrayList<>();
        for (int i = history.size() - 2; i >= 0; i--) {
            NamespaceVersion version = history.get(i);
            List<NamespaceVersion> before = history.subList(i + 1, history.size());
            if (!version.isOfSameNamespace(before.get(0))
                    && (before.stream().anyMatch(version::isOfSameNamespace) || isOlder(version, before.get(0)))) {
                found.add(new LostNamespace(version, before));
            }
        }
        return found;
    }

    /** Its increments, newest first. They are of several namespaces if the name was used more than once. */
    Stream<NamespaceVersion> versions() {
        return before.stream().takeWhile(each -> !each.isOfSameNamespace(returned) && !isOlder(each, returned));
    }

    /** Whether the name had been given away by this time, and the backup does not show that it was back. */
    boolean existedAt(long timeMillis) {
        boolean created = versions().anyMatch(each -> each.isCreatedBy(timeMillis) || each.timeMillis() <= timeMillis);
        return created && !hasReturnedAt(timeMillis);
    }

    /** Whether its removals apply to a restore of this version: a copy may have deleted messages that they share. */
    boolean removesFrom(NamespaceVersion version, RestoreOptions options) {
        return !options.undoRemovals()
                && version.isOfSameNamespace(returned)
                && before.stream().anyMatch(returned::isOfSameNamespace)
                && !hasReturnedAt(RestorePlan.untilMillis(options));
    }

    /** Leads from a shard of the earlier namespace to each shard of the lost one. */
    Stream<EpochChange> changesFrom(int shard, RestorePlan.Shard restored) {
        List<ShardFile> files = ShardFile.linked(filesOf(returned, shard));
        // A restored file that is not among them follows the lost namespace.
        ShardFile old = files.stream()
                .filter(file -> file.record().equals(restored.last().record()))
                .findFirst()
                .orElse(files.getLast());
        ShardLineage lineage = new ShardLineage(
                Stream.concat(files.stream(), Stream.of(returned.files().get(shard)))
                        .toList(),
                old.epoch());
        Set<Long> ownEpochs = versions()
                .flatMap(each -> ShardLineage.epochsOf(each.files()).stream())
                .collect(Collectors.toSet());
        Unrecorded unrecorded = (channel, copy) -> lineage.shared(channel, copy, ownEpochs);
        Set<Long> epochs = new HashSet<>();
        return versions()
                .filter(each -> epochs.add(each.record().getEpoch()))
                .flatMap(each -> changes(restored.files(), old, each, unrecorded));
    }

    private Stream<EpochChange> changes(
            List<ShardFile> restored, ShardFile old, NamespaceVersion lost, Unrecorded unrecorded) {
        int shards = lost.files().size();
        return IntStream.range(0, shards).mapToObj(number -> {
            List<ShardFile> files = ShardFile.linked(filesOf(lost, number));
            return EpochChange.toNamespace(
                    restored, old, ShardHistory.chain(files, files.size() - 1), number, shards, unrecorded);
        });
    }

    String note(NamespaceVersion restored, RestoreOptions options) {
        String name = returned.record().getSpec().getName();
        if (versions().anyMatch(restored::isOfSameNamespace)) {
            return name + " is the namespace that a forced recovery lost; later deletions and bans do not apply to it";
        }
        return name + " had been created again, which a forced recovery undid"
                + (removesFrom(restored, options)
                        ? ""
                        : "; the deletions and bans of the lost namespace do not apply, so repeat them")
                + "; to get the lost namespace, undo removals and restore until "
                + Instant.ofEpochMilli(before.get(0).endMillis());
    }

    /** A shard's files before the recovery, oldest first. */
    private List<ShardFile> filesOf(NamespaceVersion namespace, int shard) {
        return Lists.reverse(before).stream()
                .filter(namespace::isOfSameNamespace)
                .map(each -> each.files().get(shard))
                .toList();
    }

    /** Whether the earlier namespace was back. Without the time of the recovery, its next files have to show that. */
    boolean hasReturnedAt(long timeMillis) {
        Optional<ControlRecovery> recovery = ControlHistory.losses(
                        before.getFirst().manifest(), returned.manifest())
                .findFirst();
        if (recovery.isPresent()) {
            return recovery.get().getTimeMs() <= timeMillis;
        }
        ShardFile last = before.get(0).files().stream()
                .max(Comparator.comparingLong(file -> file.record().getTimeMs()))
                .orElseThrow();
        return timeMillis > last.record().getTimeMs()
                && (returned.timeMillis() <= timeMillis
                        || returned.files().stream()
                                .anyMatch(file ->
                                        new EpochChange(List.of(last), List.of(file)).hasContinuedAt(timeMillis)));
    }

    private static boolean isOlder(NamespaceVersion one, NamespaceVersion other) {
        return one.isCreatedBy(other.record().getCreatedMs() - 1);
    }
}
