package dev.skein.backup.internal;

import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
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
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Which files restore one namespace.
 *
 * @param spec the settings of its last increment; see {@link RestoredSettings}
 * @param groups its consumer groups at that time
 * @param expiredMillis messages whose time to live had passed at this time are left out
 * @param lastIncrement the newest increment that has one of its files, and thus the progress of its groups
 * @param historyEnd the last increment of its history, if a later history follows
 * @param notes what these files cannot restore
 */
record RestorePlan(
        NamespaceSpec spec,
        NamespaceAccess access,
        List<ConsumerGroup> groups,
        List<Shard> shards,
        long expiredMillis,
        int lastIncrement,
        OptionalInt historyEnd,
        List<String> notes) {

    /**
     * The files of one source shard.
     *
     * @param files a full copy and the files that continue it
     * @param settled the last of them that lies wholly within the restored time
     * @param removals the one whose channels say which messages of it and of earlier files are gone
     * @param removalsMillis the gaps of {@code removals} cover every deletion before this time; 0 without that file
     * @param ended whether a later history follows
     */
    record Shard(
            List<ShardFile> files,
            Optional<ShardFile> settled,
            Optional<ShardFile> removals,
            long removalsMillis,
            boolean ended) {

        /** With removals undone, it has the last file before the restored time, and the messages of the next one. */
        static Shard of(NamespaceChoice choice, int shard, RestoreOptions options) {
            List<NamespaceVersion> copies = choice.history().copies();
            List<ShardFile> files = choice.history().files(shard);
            int count = files.size();
            while (count > 0 && files.get(count - 1).record().getTimeMs() > untilMillis(options)) {
                count--;
            }
            Optional<ShardFile> settled = count == 0 ? Optional.empty() : Optional.of(files.get(count - 1));
            if (!options.undoRemovals()) {
                return new Shard(
                        files,
                        settled,
                        Optional.of(files.getLast()),
                        copies.getLast().timeMillis(),
                        false);
            }
            long removalsMillis = count == 0
                    ? 0
                    : copies.get(copies.size() - files.size() + count - 1).timeMillis();
            List<ShardFile> read = files.subList(0, Math.min(count + 1, files.size()));
            return new Shard(read, settled, settled, removalsMillis, !choice.isNewest());
        }

        /** How many of the files lie wholly within the restored time. */
        int settledFiles() {
            return settled.map(files::indexOf).orElse(-1) + 1;
        }

        /** Whether the removals that apply were recorded after the restored time. */
        boolean hasLaterRemovals() {
            return !removals.equals(settled);
        }

        /** Whether the last file reaches beyond the restored time, and its removals do not apply. */
        boolean undoesRemovals() {
            return !hasLaterRemovals() && settledFiles() < files.size();
        }

        /** Whether a file may lack erasures from before its time: a recovery lost them, or another history has them. */
        boolean mayLackErasures(ShardFile file) {
            return ended || file.followsRecovery();
        }

        ShardFile last() {
            return files.getLast();
        }
    }

    /** @param note told of what is left out, such as a namespace that did not exist */
    static List<RestorePlan> of(BackupDirectory backup, RestoreOptions options, Consumer<String> note) {
        List<String> wanted = options.namespaces();
        Set<String> names = new TreeSet<>();
        Map<String, List<NamespaceVersion>> versions = new TreeMap<>();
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
                    versions.computeIfAbsent(name, key -> new ArrayList<>())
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
            checkNotPruned(untilMillis(options), manifests.getLast(), versions.values());
        }
        List<RestorePlan> plans = new ArrayList<>();
        versions.forEach((name, newestFirst) -> {
            NamespaceChoice choice = new NamespaceChoice(manifests.reversed(), newestFirst.reversed(), options);
            if (!wanted.isEmpty() || choice.exists()) {
                choice.checkTime();
                plans.add(plan(choice, options));
            } else {
                note.accept(name + " is left out, because the backup does not show it at the restored time; name it to"
                        + " restore it");
            }
        });
        if (plans.isEmpty() && !options.keys()) {
            throw notFound(Checks.text("namespace", "none", "one of the deleted ones: " + String.join(", ", names)));
        }
        return plans;
    }

    /** If a shard of the base was recovered while it was copied, its history before that is gone too. */
    private static void checkNotPruned(long until, Manifest base, Collection<List<NamespaceVersion>> versions) {
        long begin = versions.stream()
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

    private static RestorePlan plan(NamespaceChoice choice, RestoreOptions options) {
        List<NamespaceVersion> versions = choice.history().versions();
        NamespaceVersion version = choice.version();
        List<String> notes = new ArrayList<>();
        choice.explain(notes::add);
        NamespaceSpec spec = RestoredSettings.of(
                versions.stream()
                        .filter(each -> each.increment() >= version.increment())
                        .map(each -> each.record().getSpec())
                        .toList(),
                notes::add);
        List<Shard> shards = IntStream.range(0, version.files().size())
                .mapToObj(shard -> Shard.of(choice, shard, options))
                .toList();
        return new RestorePlan(
                spec,
                version.access(),
                version.record().getGroupsList(),
                shards,
                version.timeMillis(),
                lastIncrement(choice.history(), shards),
                choice.isNewest()
                        ? OptionalInt.empty()
                        : OptionalInt.of(versions.getLast().increment()),
                notes);
    }

    private static int lastIncrement(NamespaceHistory history, List<Shard> shards) {
        return history.copies().reversed().stream()
                .filter(copy -> IntStream.range(0, shards.size())
                        .anyMatch(shard -> copy.files()
                                .get(shard)
                                .path()
                                .equals(shards.get(shard).last().path())))
                .findFirst()
                .orElseThrow()
                .increment();
    }

    private static SkeinException notFound(String text) {
        return new SkeinException(Reason.NOT_FOUND, text, RetryAdvice.NEVER, Map.of());
    }
}
