package dev.skein.backup.internal;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.internal.format.Increment;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.backup.model.BackupException;
import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.backup.v1.FailedMessage;
import dev.skein.proto.backup.v1.NamespaceRecord;
import dev.skein.wire.LetterIds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Finds the restored messages whose dead letters a restore lacks, because they came after the restored time or while
 * the backup ran. Their groups are done with them, so they must become pending again. The letters may be in any
 * namespace of the backup, also one that is not restored now.
 */
final class LateLetters {

    private final long untilMillis;
    private final FailedMessages failed;
    private final List<String> notes = new ArrayList<>();

    /** Oldest first. */
    private final List<Increment> increments = new ArrayList<>();

    /** Reads the files after the restored time, if a restored namespace has groups. */
    LateLetters(BackupDirectory backup, List<RestorePlan> plans, long untilMillis) {
        this.untilMillis = untilMillis;
        this.failed = new FailedMessages(message -> message.getTimeMs() <= untilMillis);
        List<RestorePlan> withGroups =
                plans.stream().filter(plan -> !plan.groups().isEmpty()).toList();
        if (withGroups.isEmpty()) {
            return;
        }
        backup.forEachIncrement(increments::add);
        Collections.reverse(increments);
        withGroups.forEach(this::readManifests);
        if (untilMillis != Long.MAX_VALUE) {
            int last = withGroups.stream()
                    .mapToInt(RestorePlan::lastIncrement)
                    .max()
                    .orElseThrow();
            // A group may have had a dead-letter channel only between two increments, so no manifest need name it.
            increments.stream()
                    .flatMap(increment -> increment.namespaces().stream())
                    .map(namespace -> namespace.getSpec().getName())
                    .distinct()
                    .forEach(namespace -> readLateFiles(namespace, last));
        }
    }

    /** The lowest serial of such a message, by channel. */
    Map<String, Long> firstSerials(GroupSpec group) {
        ChannelPattern pattern = ChannelPattern.parse(group.getChannels());
        return Maps.transformValues(
                Maps.filterKeys(failed.of(group.getName()), pattern::covers), FailedMessage::getSerial);
    }

    /** About the messages that it cannot find. */
    List<String> notes() {
        return notes;
    }

    private void readManifests(RestorePlan plan) {
        // Those of the groups, from the last increment before the restored time on.
        Set<String> channels = new TreeSet<>();
        List<Version> versions = versions(plan.name(), plan.lastIncrement());
        for (Version version : versions) {
            if (version.increment.manifest().getTimeMs() <= untilMillis) {
                channels.clear();
            }
            version.record.getGroupsList().stream()
                    .flatMap(RestoredGroups::letterChannel)
                    .forEach(channels::add);
        }
        Version last = versions.getLast();
        last.record.getUncopiedLettersList().forEach(failed::add);
        Consumer<String> skipped = which -> noteSkipped("consumer groups of " + plan.name(), which);
        if (last.record.getMoreUncopiedLetters()) {
            skipped.accept("were written while the backup ran, in too many channels");
        }
        channels.forEach(channel -> check(channel, last, skipped));
    }

    /** @param progress has the progress of the channel's groups */
    private void check(String channel, Version progress, Consumer<String> skipped) {
        String name = Printable.excerpt(channel);
        List<Version> versions = versions(ChannelName.parse(channel).namespace(), progress.number());
        if (versions.isEmpty()) {
            if (untilMillis != Long.MAX_VALUE) {
                skipped.accept("came after the restored time, because the backup lacks " + name);
            }
            return;
        }
        int last = versions.getLast().copiedIn();
        if (last < progress.copiedIn()) {
            skipped.accept("came after increment " + last + ", the last with " + name);
        }
        if (untilMillis != Long.MAX_VALUE && mayHaveLateRemovals(channel, versions)) {
            skipped.accept("came after the restored time, if those were removed from " + name
                    + " before an increment copied them");
        }
    }

    private void readLateFiles(String namespace, int lastIncrement) {
        List<ShardFile> late = versions(namespace, lastIncrement).stream()
                .flatMap(version -> version.files().stream())
                .filter(file -> file.record().getTimeMs() > untilMillis)
                .toList();
        try {
            ShardFile.forEachRun(late, run -> {
                // Any client can send the headers of a letter.
                if (run.getTimeMs() > untilMillis && LetterIds.isLetter(run.getProducer())) {
                    failed.addLetters(run);
                }
            });
        } catch (BackupException unreadable) {
            requireDamage(unreadable);
            noteSkipped("consumer groups", "are in " + namespace + " (" + unreadable.getMessage() + ")");
        }
    }

    /** Whether the channel has lost any of the serials that it got after the last file before the restored time. */
    private boolean mayHaveLateRemovals(String channel, List<Version> versions) {
        List<ShardFile> files = ShardFile.linked(versions.stream()
                .map(version ->
                        RestoredGroups.shardsOf(channel, version.files()).get(0))
                .toList());
        ByteString name = ByteString.copyFromUtf8(channel);
        Optional<ShardFile> settled = files.stream()
                .filter(file -> file.record().getTimeMs() <= untilMillis)
                .reduce((earlier, later) -> later);
        try (ChannelCursor then = new ChannelCursor(settled);
                ChannelCursor last = new ChannelCursor(Optional.of(files.getLast()))) {
            long known = then.lastSerial(name);
            return last.find(name).stream()
                    .anyMatch(state -> state.getFirstSerial() > known + 1
                            || state.getGapsList().stream().anyMatch(gap -> gap.getLastSerial() > known));
        } catch (BackupException unreadable) {
            requireDamage(unreadable);
            return true;
        }
    }

    /** A damaged file that the restore does not need must not stop it. */
    private static void requireDamage(BackupException failure) {
        if (failure.problem() != BackupException.Problem.DAMAGED) {
            throw failure;
        }
    }

    /** Oldest first, until the first in this increment or a later one. */
    private List<Version> versions(String namespace, int lastIncrement) {
        List<Version> versions = new ArrayList<>();
        for (Increment increment : increments) {
            increment.namespace(namespace).ifPresent(record -> versions.add(new Version(increment, record)));
            if (!versions.isEmpty() && versions.getLast().number() >= lastIncrement) {
                break;
            }
        }
        return versions;
    }

    private void noteSkipped(String groups, String which) {
        notes.add(groups + " may skip messages whose dead letters " + which + "; reset a group to get them");
    }

    /** A namespace in one increment. */
    private record Version(Increment increment, NamespaceRecord record) {

        int number() {
            return increment.manifest().getIncrement();
        }

        int copiedIn() {
            return record.getCopiedIn() == 0 ? number() : record.getCopiedIn();
        }

        List<ShardFile> files() {
            return increment.files(record);
        }
    }
}
