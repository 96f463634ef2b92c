package dev.skein.backup.internal;

import com.google.common.collect.Lists;
import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.NamespaceAccess;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Which files restore one namespace.
 *
 * @param spec the settings of its last increment; see {@link RestoredSettings}
 * @param groups its consumer groups at that time
 * @param expiredMillis messages whose time to live had passed at this time are left out
 * @param lastIncrement the newest increment that has one of its files, and thus the progress of its groups
 * @param notes what these files cannot restore
 */
record RestorePlan(
        NamespaceSpec spec,
        NamespaceAccess access,
        List<ConsumerGroup> groups,
        List<Shard> shards,
        long expiredMillis,
        int lastIncrement,
        List<String> notes) {

    /**
     * The files of one source shard.
     *
     * @param files a full copy and the files that continue it
     * @param settled the last of them that lies wholly within the restored time
     * @param removals the one whose channels say which messages of it and of earlier files are gone
     * @param recoveries lead from the last of the files to each later history of the shard, whose removals also apply
     * @param removalsMillis the gaps of {@code removals} cover every deletion before this time; 0 without that file
     * @param kept what the first of the files lacks of the time before it, if it is a copy after a lossy recovery
     */
    record Shard(
            List<ShardFile> files,
            Optional<ShardFile> settled,
            Optional<ShardFile> removals,
            List<EpochChange> recoveries,
            long removalsMillis,
            Optional<KeptMessages> kept) {

        /** Adds histories that are older than the other later ones. */
        Shard withRemovalsOf(List<EpochChange> histories) {
            List<EpochChange> all =
                    Stream.concat(histories.stream(), recoveries.stream()).toList();
            return new Shard(files, settled, removals, all, removalsMillis, kept);
        }

        /** How many of the files lie wholly within the restored time. */
        int settledFiles() {
            return settled.map(files::indexOf).orElse(-1) + 1;
        }

        /** The removals that apply, oldest first. */
        List<RemovalTable.Source> removalSources() {
            List<RemovalTable.Source> sources = new ArrayList<>();
            removals.ifPresent(file -> sources.add(file::forEachChannel));
            recoveries.forEach(change -> sources.add(new RemovalTable.Partial(change::forEachRemoval)));
            return sources;
        }

        /** Whether some of them were recorded after the restored time. */
        boolean hasLaterRemovals() {
            return !recoveries.isEmpty() || !removals.equals(settled);
        }

        /** Whether the last file reaches beyond the restored time, and its removals do not apply. */
        boolean undoesRemovals() {
            return !hasLaterRemovals() && settledFiles() < files.size();
        }

        ShardFile last() {
            return files.getLast();
        }
    }

    /** @param note told of what is left out, such as a namespace that did not exist */
    static List<RestorePlan> of(BackupDirectory backup, RestoreOptions options, Consumer<String> note) {
        long until = untilMillis(options);
        List<String> wanted = options.namespaces();
        Set<String> names = new TreeSet<>();
        Map<String, List<NamespaceVersion>> histories = new TreeMap<>();
        List<Manifest> manifests = new ArrayList<>();
        backup.forEachIncrement(increment -> {
            Manifest manifest = increment.manifest();
            if (!manifests.isEmpty()) {
                CredentialCopy.noteGap(increment, manifests.getLast(), note);
            }
            manifests.add(manifest);
            for (NamespaceRecord record : increment.namespaces()) {
                String name = record.getSpec().getName();
                names.add(name);
                if (wanted.isEmpty() || wanted.contains(name)) {
                    histories
                            .computeIfAbsent(name, key -> new ArrayList<>())
                            .add(new NamespaceVersion(manifest, record, increment.files(record)));
                }
            }
        });
        for (String name : wanted) {
            if (!names.contains(name)) {
                throw notFound(Checks.text("namespace", name, "one of the backup: " + String.join(", ", names)));
            }
        }
        if (backup.catalog().getBase() > 0) {
            checkNotPruned(until, manifests.getLast(), histories.values());
        }
        List<RestorePlan> plans = new ArrayList<>();
        for (List<NamespaceVersion> history : histories.values()) {
            NamespaceChoice choice = NamespaceChoice.of(history, options);
            NamespaceExistence existence = new NamespaceExistence(manifests, choice);
            if (!wanted.isEmpty() || existence.isIncluded(options)) {
                plans.add(plan(choice, existence, options));
            } else {
                note.accept(existence.whyLeftOut());
            }
        }
        if (plans.isEmpty() && !options.keys()) {
            throw notFound(Checks.text("namespace", "none", "one of the deleted ones: " + String.join(", ", names)));
        }
        return plans;
    }

    /** If a shard of the base was recovered while it was copied, its history before that is gone too. */
    private static void checkNotPruned(long until, Manifest base, Collection<List<NamespaceVersion>> histories) {
        long begin = histories.stream()
                .map(List::getLast)
                .filter(oldest -> oldest.increment() == base.getIncrement())
                .flatMap(oldest -> oldest.files().stream())
                .mapToLong(ShardFile::recoveredMillis)
                .reduce(base.getTimeMs(), Math::max);
        if (until < begin) {
            throw notFound(Checks.text(
                    "until",
                    Instant.ofEpochMilli(until),
                    Instant.ofEpochMilli(begin) + " or later, because the backup was pruned"));
        }
    }

    static long untilMillis(RestoreOptions options) {
        return options.until().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE);
    }

    /** The removals up to this time apply. */
    static long removalsUntilMillis(RestoreOptions options) {
        return options.undoRemovals() ? untilMillis(options) : Long.MAX_VALUE;
    }

    String name() {
        return spec.getName();
    }

    /**
     * When removals are undone, the gaps say what every message before this time superseded. Retention by key must not
     * be applied for those messages again, because it may have been switched on after they were published.
     */
    long gapsCompleteMillis() {
        return shards.stream()
                .flatMap(shard -> shard.settled.stream()
                        .map(file ->
                                Math.min(shard.removalsMillis, file.record().getTimeMs())))
                .reduce(expiredMillis, Math::min);
    }

    Stream<ShardFile> files() {
        return shards.stream().flatMap(shard -> shard.files.stream());
    }

    private static RestorePlan plan(NamespaceChoice choice, NamespaceExistence existence, RestoreOptions options) {
        List<NamespaceVersion> history = choice.history();
        NamespaceVersion version = choice.version();
        List<NamespaceVersion> generation = Lists.reverse(history).stream()
                .filter(version::isOfSameNamespace)
                .toList();
        String name = version.record().getSpec().getName();
        long until = untilMillis(options);
        List<String> notes = new ArrayList<>();
        choice.explain(options, notes::add);
        existence.explain(notes::add);
        List<LostNamespace> removing = choice.lost().stream()
                .filter(each -> each.removesFrom(version, options))
                .toList();
        NamespaceSpec spec = RestoredSettings.of(
                generation.stream()
                        .filter(each -> each.timeMillis() >= version.timeMillis())
                        .map(each -> each.record().getSpec())
                        .toList(),
                notes::add);
        RestoredSettings.compare(spec, version.record().getSpec(), "before the restored time", notes::add);
        RestoredSettings.compare(spec, history.get(0).record().getSpec(), "after it was created again", notes::add);

        List<Shard> shards = new ArrayList<>();
        int lastIncrement = 0;
        EarlierSettings earlier = new EarlierSettings(generation, until);
        choice.lost().forEach(earlier::addLost);
        for (int shard = 0; shard < version.files().size(); shard++) {
            int number = shard;
            String label = name + "/" + shard;
            Consumer<String> note = text -> notes.add(label + " " + text);
            ShardHistory shardHistory = new ShardHistory(generation, shard, options, note);
            List<ShardFile> files = shardHistory.files();
            Shard chosen = shardHistory.choose();
            List<EpochChange> copies = removing.stream()
                    .flatMap(each -> each.changesFrom(number, chosen))
                    .toList();
            shards.add(chosen.withRemovalsOf(copies));
            shardHistory.noteMaybeRemoved(copies, "in the lost namespace");
            shardHistory.noteForgotten(shards.get(shard).recoveries());
            NamespaceVersion holder =
                    generation.get(files.indexOf(shards.get(shard).last()));
            lastIncrement = Math.max(lastIncrement, holder.increment());
            earlier.addShard(files, chosen);
            if (spec.getRetention().getLatestPerKey()) {
                shards.get(shard).kept().ifPresent(kept -> kept.noteUnknownValues(note));
            }
        }
        spec = earlier.applyTo(spec, options.undoRemovals(), notes::add);
        List<ConsumerGroup> groups = new ArrayList<>(version.record().getGroupsList());
        if (!options.undoRemovals()) {
            earlier.preferGroupsIn(groups, notes::add);
        }
        history.stream()
                .filter(each -> each.timeMillis() <= until)
                .findFirst()
                .filter(version::isOfSameNamespace)
                .ifPresent(then -> RestoredGroups.noteLeftOut(then.record().getGroupsList(), groups, notes::add));
        return new RestorePlan(spec, version.access(), groups, shards, version.timeMillis(), lastIncrement, notes);
    }

    private static SkeinException notFound(String text) {
        return new SkeinException(Reason.NOT_FOUND, text, RetryAdvice.NEVER, Map.of());
    }
}
