package dev.skein.client.internal.backup;

import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.client.backup.RestoreOptions;
import dev.skein.client.internal.backup.format.BackupDirectory;
import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Which files restore one namespace.
 *
 * @param spec the settings in the backup
 * @param groups its consumer groups at that time
 * @param deleted whether the cluster no longer had this namespace at the last increment
 * @param expiredMillis messages whose time to live had passed at this time are left out
 */
record RestorePlan(
        NamespaceSpec spec, List<ConsumerGroup> groups, List<Shard> shards, boolean deleted, long expiredMillis) {

    /**
     * The files of one source shard.
     *
     * @param files a full copy and the files that continue it
     * @param settled the last of them that lies wholly within the restored time
     * @param removals the one whose channels say which messages of it and of earlier files are gone
     */
    record Shard(List<ShardFile> files, Optional<ShardFile> settled, Optional<ShardFile> removals) {

        ShardFile last() {
            return files.get(files.size() - 1);
        }
    }

    /** A namespace in one increment. */
    private record Version(long timeMillis, NamespaceRecord record, List<ShardFile> files) {}

    /** @param skipped told of each namespace that is left out because it did not exist */
    static List<RestorePlan> of(BackupDirectory backup, RestoreOptions options, Consumer<String> skipped) {
        long until = untilMillis(options);
        List<String> wanted = options.namespaces();
        Set<String> names = new TreeSet<>();
        Map<String, List<Version>> histories = new TreeMap<>();
        List<Manifest> manifests = new ArrayList<>();
        backup.forEachIncrement(increment -> {
            manifests.add(increment.manifest());
            for (NamespaceRecord record : increment.namespaces()) {
                String name = record.getSpec().getName();
                names.add(name);
                if (wanted.isEmpty() || wanted.contains(name)) {
                    histories
                            .computeIfAbsent(name, key -> new ArrayList<>())
                            .add(new Version(increment.manifest().getTimeMs(), record, increment.files(record)));
                }
            }
        });
        for (String name : wanted) {
            if (!names.contains(name)) {
                throw notFound(Checks.text("namespace", name, "one of the backup: " + String.join(", ", names)));
            }
        }
        long removalsUntil = options.undoRemovals() ? until : Long.MAX_VALUE;
        Manifest then = firstOrLast(manifests, manifest -> manifest.getTimeMs() <= removalsUntil);
        List<RestorePlan> plans = new ArrayList<>();
        histories.forEach((name, history) -> {
            Version version = firstOrLast(history, each -> each.timeMillis <= removalsUntil);
            if (!wanted.isEmpty() || exists(then, version.record)) {
                plans.add(plan(history, version, manifests.get(0), options));
            } else {
                skipped.accept(name);
            }
        });
        if (plans.isEmpty() && !options.keys()) {
            throw notFound(Checks.text("namespace", "none", "one of the deleted ones: " + String.join(", ", names)));
        }
        return plans;
    }

    static long untilMillis(RestoreOptions options) {
        return options.until().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE);
    }

    String name() {
        return spec.getName();
    }

    Stream<ShardFile> files() {
        return shards.stream().flatMap(shard -> shard.files.stream());
    }

    /** @param history newest first */
    private static RestorePlan plan(List<Version> history, Version version, Manifest last, RestoreOptions options) {
        List<Version> generation = new ArrayList<>(history);
        generation.removeIf(each -> each.record.getEpoch() != version.record.getEpoch());
        Collections.reverse(generation);
        List<Shard> shards = new ArrayList<>();
        for (int shard = 0; shard < version.files.size(); shard++) {
            List<ShardFile> files = new ArrayList<>();
            for (Version each : generation) {
                files.add(each.files.get(shard));
            }
            long until = untilMillis(options);
            shards.add(options.undoRemovals() ? asOf(files, until) : latest(files, until));
        }
        return new RestorePlan(
                version.record.getSpec(),
                version.record.getGroupsList(),
                shards,
                !exists(last, version.record),
                version.timeMillis);
    }

    /** The newest history, with every removal that the backup knows. */
    private static Shard latest(List<ShardFile> all, long until) {
        List<ShardFile> files = chain(all, all.size() - 1);
        int settled = lastSettled(files, until);
        return new Shard(
                files,
                settled < 0 ? Optional.empty() : Optional.of(files.get(settled)),
                Optional.of(files.get(files.size() - 1)));
    }

    /** The history as the last file before the time knew it, and the messages of the file that continues that one. */
    private static Shard asOf(List<ShardFile> all, long until) {
        int settled = lastSettled(all, until);
        boolean continued = settled + 1 < all.size() && !all.get(settled + 1).isFull();
        Optional<ShardFile> file = settled < 0 ? Optional.empty() : Optional.of(all.get(settled));
        return new Shard(chain(all, settled < 0 || continued ? settled + 1 : settled), file, file);
    }

    private static int lastSettled(List<ShardFile> files, long until) {
        int settled = files.size() - 1;
        while (settled >= 0 && files.get(settled).record().getTimeMs() > until) {
            settled--;
        }
        return settled;
    }

    /** From the nearest full copy up to a file. */
    private static List<ShardFile> chain(List<ShardFile> all, int last) {
        int first = last;
        for (; !all.get(first).isFull(); first--) {
            if (first == 0
                    || !all.get(first - 1).isContinuedBy(all.get(first).record().getHeader())) {
                throw all.get(first).damaged("it continues a file that the backup lacks");
            }
        }
        return List.copyOf(all.subList(first, last + 1));
    }

    private static boolean exists(Manifest manifest, NamespaceRecord namespace) {
        Long epoch = manifest.getExistingMap().get(namespace.getSpec().getName());
        return epoch != null && epoch == namespace.getEpoch();
    }

    private static <T> T firstOrLast(List<T> items, Predicate<T> wanted) {
        return items.stream().filter(wanted).findFirst().orElse(items.get(items.size() - 1));
    }

    private static SkeinException notFound(String text) {
        return new SkeinException(Reason.NOT_FOUND, text, RetryAdvice.NEVER, Map.of());
    }
}
