package dev.skein.backup.internal;

import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.SkeinException;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.backup.v1.Catalog;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a restore reads: the backup up to an increment, and up to a time. Both are part of the restore's id, which the
 * cluster keeps. An interrupted restore therefore finds them again after the backup has grown or the clock has moved.
 */
record RestorePoint(
        BackupDirectory backup,
        RestoreOptions options,
        ErasedUsers erased,
        List<RestorePlan> plans,
        List<String> notes) {

    /** The increment, the time and a hash. */
    private static final Pattern ID = Pattern.compile("(\\d{1,9})\\.(\\d{1,18})?\\.\\p{XDigit}{32}");

    /** That of an interrupted restore with the same options, or else the last increment. */
    static RestorePoint choose(BackupDirectory backup, RestoreOptions options, BackupCalls calls) {
        List<TokenRevocation> erasures = new CredentialCopy(calls)
                .export(false)
                .flatMap(page -> page.getErasedUsersList().stream())
                .toList();
        for (String name : targetNames(backup, options)) {
            Optional<RestorePoint> begun =
                    calls.unfinishedRestore(name).flatMap(id -> ofId(id, backup, options, erasures));
            if (begun.isPresent()) {
                return begun.get();
            }
        }
        return of(backup, options, erasures);
    }

    /** Covers all that decides which records are sent. A release that numbers them differently must change the 7. */
    String restoreId(RestorePlan plan) {
        Catalog catalog = backup.catalog();
        List<Object> inputs = List.of(
                7,
                catalog.getBackupId(),
                catalog.getManifest().getChecksum() ^ catalog.getBaseManifest().getChecksum(),
                plan.name(),
                erased.unlistedHash(),
                options.untilExpression().orElse(""),
                options.undoRemovals(),
                options.retentionAge().map(Duration::toMillis).orElse(-1L),
                options.shards() == 0 ? plan.spec().getShards() : options.shards());
        UUID hash = UUID.nameUUIDFromBytes(inputs.toString().getBytes(StandardCharsets.UTF_8));
        return catalog.getIncrements() + "."
                + options.until().map(time -> "" + time.toEpochMilli()).orElse("") + "."
                + hash.toString().replace("-", "");
    }

    private static RestorePoint of(BackupDirectory backup, RestoreOptions options, List<TokenRevocation> erasures) {
        List<String> notes = new ArrayList<>();
        ErasedUsers erased = new ErasedUsers(backup.lastWithRevocations(), erasures);
        return new RestorePoint(backup, options, erased, RestorePlan.of(backup, options, notes::add), notes);
    }

    /** Empty if the id is that of a restore with another backup or other options, or if a user was erased since. */
    private static Optional<RestorePoint> ofId(
            String id, BackupDirectory backup, RestoreOptions options, List<TokenRevocation> erasures) {
        Matcher parts = ID.matcher(id);
        int increment = parts.matches() ? Integer.parseInt(parts.group(1)) : 0;
        if (increment < backup.first() || increment > backup.catalog().getIncrements()) {
            return Optional.empty();
        }
        RestoreOptions then = options.untilExpression()
                .filter(expression -> parts.group(2) != null)
                .map(expression -> options.withUntil(Instant.ofEpochMilli(Long.parseLong(parts.group(2))), expression))
                .orElse(options);
        try {
            RestorePoint point = of(backup.upTo(increment), then, erasures);
            return point.plans.stream().map(point::restoreId).anyMatch(id::equals)
                    ? Optional.of(point)
                    : Optional.empty();
        } catch (SkeinException notInThatIncrement) {
            return Optional.empty();
        }
    }

    private static Collection<String> targetNames(BackupDirectory backup, RestoreOptions options) {
        Set<String> names = new TreeSet<>(options.newName().map(List::of).orElse(options.namespaces()));
        if (names.isEmpty()) {
            backup.forEachIncrement(increment -> increment
                    .namespaces()
                    .forEach(each -> names.add(each.getSpec().getName())));
        }
        return names;
    }
}
