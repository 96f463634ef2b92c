package dev.skein.client.internal.backup;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import dev.skein.client.internal.backup.format.BackupDirectory;
import dev.skein.client.internal.backup.format.Increment;
import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.backup.v1.FailedMessage;
import dev.skein.proto.backup.v1.NamespaceRecord;
import dev.skein.wire.LetterIds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the restored messages of a namespace whose dead letters the restore lacks, because they came after the restored
 * time or while the backup ran. Their groups are done with them, so they must become pending again. The letters may be
 * in any namespace of the backup, also one that is not restored now.
 */
final class LateLetters {

    private final RestorePlan plan;
    private final long untilMillis;
    private final FailedMessages failed;
    private final List<String> notes = new ArrayList<>();

    /** Oldest first. */
    private final List<Increment> increments = new ArrayList<>();

    /** The dead-letter channels of the namespace's groups, from the last increment before the restored time on. */
    private final Set<String> channels = new TreeSet<>();

    /** Reads the files after the restored time, if the namespace has groups. */
    LateLetters(BackupDirectory backup, RestorePlan plan, long untilMillis) {
        this.plan = plan;
        this.untilMillis = untilMillis;
        this.failed = new FailedMessages(
                message -> message.getChannel().startsWith(plan.name() + ":") && message.getTimeMs() <= untilMillis);
        if (!plan.groups().isEmpty()) {
            backup.forEachIncrement(increments::add);
            Collections.reverse(increments);
            increments.forEach(increment -> increment.namespace(plan.name()).ifPresent(own -> visit(increment, own)));
            channels.forEach(this::noteIfBehind);
            if (untilMillis != Long.MAX_VALUE) {
                readLateFiles();
            }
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

    private void visit(Increment increment, NamespaceRecord own) {
        if (increment.manifest().getIncrement() > plan.lastIncrement()) {
            return;
        }
        if (increment.manifest().getTimeMs() <= untilMillis) {
            channels.clear();
        }
        own.getGroupsList().stream().flatMap(RestoredGroups::letterChannel).forEach(channels::add);
        if (increment.manifest().getIncrement() == plan.lastIncrement()) {
            own.getUncopiedLettersList().forEach(failed::add);
            if (own.getMoreUncopiedLetters()) {
                noteSkipped("were written while the backup ran, in too many channels");
            }
        }
    }

    /** The letters' namespace may have been left out of the increment that has the groups' progress. */
    private void noteIfBehind(String channel) {
        int last = increments.stream()
                .filter(increment -> increment.namespace(namespaceOf(channel)).isPresent())
                .mapToInt(increment -> increment.manifest().getIncrement())
                .max()
                .orElse(0);
        if (last == 0 && untilMillis != Long.MAX_VALUE) {
            noteSkipped("came after the restored time, because the backup lacks " + Printable.excerpt(channel));
        } else if (last > 0 && last < plan.lastIncrement()) {
            noteSkipped("came after increment " + last + ", the last with " + Printable.excerpt(channel));
        }
    }

    private static String namespaceOf(String channel) {
        return ChannelName.parse(channel).namespace();
    }

    private void readLateFiles() {
        // A group may have had a channel only between two increments, so all of its own namespace is searched.
        Map<String, ShardFile> late = new HashMap<>();
        versions(plan.name()).stream().flatMap(List::stream).forEach(file -> addIfLate(file, late));
        for (String channel : channels) {
            List<ShardFile> files = ShardFile.linked(versions(namespaceOf(channel)).stream()
                    .map(shards -> RestoredGroups.shardsOf(channel, shards).get(0))
                    .toList());
            files.forEach(file -> addIfLate(file, late));
            if (!files.isEmpty() && hasLateRemovals(channel, files)) {
                noteSkipped("came after the restored time, if those were removed from " + Printable.excerpt(channel)
                        + " before an increment copied them");
            }
        }
        ShardFile.forEachRun(List.copyOf(late.values()), run -> {
            // Letters of the first releases have no ids of their own.
            boolean isLetter = LetterIds.isLetter(run.getProducer()) || channels.contains(run.getChannel());
            if (isLetter && run.getTimeMs() > untilMillis) {
                failed.addLetters(run);
            }
        });
    }

    private void addIfLate(ShardFile file, Map<String, ShardFile> late) {
        if (file.record().getTimeMs() > untilMillis) {
            late.put(file.path().toString(), file);
        }
    }

    /** A namespace's files by increment and shard, until the first that is as new as the restored progress. */
    private List<List<ShardFile>> versions(String namespace) {
        List<List<ShardFile>> versions = new ArrayList<>();
        for (Increment increment : increments) {
            Optional<NamespaceRecord> record = increment.namespace(namespace);
            record.map(increment::files).ifPresent(versions::add);
            if (record.isPresent() && increment.manifest().getIncrement() >= plan.lastIncrement()) {
                break;
            }
        }
        return versions;
    }

    /** Whether the channel has lost any of the serials that it got after the last file before the restored time. */
    private boolean hasLateRemovals(String channel, List<ShardFile> files) {
        ByteString name = ByteString.copyFromUtf8(channel);
        Optional<ShardFile> settled = files.stream()
                .filter(file -> file.record().getTimeMs() <= untilMillis)
                .reduce((earlier, later) -> later);
        try (ChannelCursor then = new ChannelCursor(settled);
                ChannelCursor last = new ChannelCursor(Optional.of(files.get(files.size() - 1)))) {
            long known = then.lastSerial(name);
            return last.find(name).stream()
                    .anyMatch(state -> state.getFirstSerial() > known + 1
                            || state.getGapsList().stream().anyMatch(gap -> gap.getLastSerial() > known));
        }
    }

    private void noteSkipped(String which) {
        notes.add("consumer groups of " + plan.name() + " may skip messages whose dead letters " + which
                + "; reset a group to get them");
    }
}
