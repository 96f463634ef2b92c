package dev.skein.replication.shard.letter;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ChannelName;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.proto.replication.v1.LetterLineage;
import dev.skein.proto.replication.v1.LetterOrigin;
import dev.skein.proto.replication.v1.LetterRef;
import dev.skein.proto.replication.v1.LetterSummary;
import dev.skein.proto.replication.v1.LetterWatch;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.ChannelTable;
import dev.skein.replication.shard.channel.Deletions;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.RemovalCause;
import dev.skein.replication.shard.channel.RemovalListener;
import dev.skein.replication.shard.read.EntryView;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.SectionView;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What apply does about dead letters. It does nothing below feature level 7. Owned by the apply thread. */
public final class LetterTables implements RemovalListener {

    private final PendingWrites writes;
    private final Progress progress;
    private final ChannelTable channels;
    private final Deletions deletions;
    private final Consumer<SectionView> publish;
    private final LetterSummary.Builder summary;
    private final WatchTable watches;
    private final LetterIndex index;

    /** @param publish applies a section that stores nothing */
    public LetterTables(
            PendingWrites writes,
            Progress progress,
            ChannelTable channels,
            Deletions deletions,
            Consumer<SectionView> publish) {
        this.writes = writes;
        this.progress = progress;
        this.channels = channels;
        this.deletions = deletions;
        this.publish = publish;
        summary = LetterRows.summary(writes).toBuilder();
        watches = new WatchTable(writes, progress, channels, summary);
        index = new LetterIndex(writes, progress, summary);
    }

    public void policyChanged() {
        if (!isOn() && progress.hasLevel(FeatureLevel.COMBINED)) {
            summary.setSinceMs(Math.max(1, progress.logTime));
            save();
        }
    }

    /** A valid removal is being applied. */
    public void removed(Removal removal) {
        if (isOn()) {
            watches.removed(WatchTable.range(removal, channels.lastSerial(removal.getChannel()), progress.logTime));
            save();
        }
    }

    /** The gap tells watches that arrive late. */
    @Override
    public void hidden(ChannelHead head, HistoryGap gap, RemovalCause cause) {
        boolean retracts = switch (cause) {
            case DELETED_BY_CHANGE, WITH_ORIGINAL, REPLACED_BY_EDIT, REACTION_CLEARED -> true;
            // A letter outlives its original, so removed(), keyed() and remove() act even if nothing is hidden.
            case DELETED, SUPERSEDED, LETTER_ENDED -> false;
            // A letter has its own time to live, and retention and restores leave it alone.
            case EXPIRED, WITH_TRIMMED_ORIGINAL, RESTORED, REPLACED_BY_MARKER, COMPACTED -> false;
        };
        if (retracts && summary.getWatches() > 0) {
            watches.queue(WatchTable.only(head.channel(), gap.getFirstSerial(), progress.logTime).toBuilder()
                    .setLastSerial(gap.getLastSerial())
                    .build());
            save();
        }
    }

    /** A message has become the latest of its key. */
    public void keyed(ChannelKey channel, ByteString key, long serial) {
        if (summary.getWatches() > 0) {
            long before = summary.getRecentOrdinal();
            watches.supersede(channel.toString(), LetterFormat.hash(key), serial);
            if (summary.getRecentOrdinal() != before) {
                save();
            }
        }
    }

    /** Messages of a section were published, from this serial on. */
    public void published(SectionView section, long serial) {
        if (isLetter(section)) {
            add(section, serial, false);
        }
    }

    /** A batch of a restore has taken effect. */
    public void imported(ImportBatch batch, EntryView entry) throws InvalidProtocolBufferException {
        for (int i = 0; i < batch.getRunsCount(); i++) {
            SectionView section = entry.section(i);
            if (isLetter(section)) {
                add(section, batch.getRuns(i).getFirstSerial(), true);
            }
        }
    }

    public void apply(LetterCommand command) throws InvalidProtocolBufferException {
        if (!isOn() || !isWellFormed(command)) {
            return;
        }
        command.getWatchList().forEach(watches::watch);
        command.getUnwatchList().forEach(watches::unwatch);
        command.getFinishList().forEach(watches::finish);
        for (LetterWatch watch : command.getRetractList()) {
            retract(watch);
        }
        if (command.getExpire()) {
            index.takeExpired().forEach(letter -> remove(letter, GapCause.GAP_CAUSE_EXPIRED));
        }
        if (command.hasCheck()) {
            index.check(command.getCheck());
        }
        if (command.hasRelease()) {
            index.release(command.getRelease());
        }
        command.getAdoptList().forEach(row -> index.add(row.getLetter(), row.getLineage()));
        if (command.hasAdoption()) {
            summary.setAdoption(command.getAdoption());
        }
        save();
    }

    /** A malformed command changes nothing, so that it cannot stop the shard. */
    private static boolean isWellFormed(LetterCommand command) {
        return Stream.of(command.getWatchList(), command.getUnwatchList(), command.getRetractList())
                        .flatMap(List::stream)
                        .allMatch(watch -> isWellFormed(watch.getLetter(), watch.getOrigin()))
                && command.getAdoptList().stream()
                        .allMatch(row -> row.getLineage().getOriginsList().stream()
                                .allMatch(origin -> isWellFormed(row.getLetter(), origin)));
    }

    private static boolean isWellFormed(LetterRef letter, LetterOrigin origin) {
        try {
            return letter.getId().size() == Keys.PRODUCER_BYTES
                    && letter.getSerial() >= 0
                    && origin.getSerial() >= 0
                    && Stream.of(letter.getChannel(), origin.getChannel())
                            .allMatch(name -> ChannelName.parse(name).full().equals(name));
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    private boolean isLetter(SectionView section) {
        return section.firstSequence() == 1
                && isOn()
                && LetterFormat.isLetter(section.producer())
                && section.messages() == 1
                && !section.ephemeral();
    }

    private void add(SectionView section, long serial, boolean restored) {
        LetterFormat.lineage(section.channel(0), section.message(0))
                .map(LetterLineage::toBuilder)
                .ifPresent(lineage -> {
                    if (restored) {
                        // The generations may be those of another cluster.
                        lineage.getOriginsBuilderList().forEach(LetterOrigin.Builder::clearNamespaceGeneration);
                    }
                    index.add(
                            LetterRef.newBuilder()
                                    .setChannel(section.channel(0))
                                    .setId(section.producer())
                                    .setSerial(serial)
                                    .build(),
                            lineage.build());
                    save();
                });
    }

    private void retract(LetterWatch watch) throws InvalidProtocolBufferException {
        index.touch(watch.getLetter(), watch.getOrigin());
        List<LetterRef> stored = index.find(watch.getLetter());
        stored.forEach(letter -> remove(letter, GapCause.GAP_CAUSE_DELETED));
        if (stored.isEmpty()) {
            publish.accept(fence(watch.getLetter()));
        }
    }

    /** A publish whose condition fails. It uses up the letter's producer sequence, so the letter will be refused. */
    private static SectionView fence(LetterRef letter) throws InvalidProtocolBufferException {
        return SectionView.of(PublishSection.newBuilder()
                .setProducer(letter.getId())
                .setFirstSequence(1)
                .setExpectedLastSerial(Long.MAX_VALUE)
                .addChannels(SectionChannel.newBuilder()
                        .setChannel(letter.getChannel())
                        .addMessages(ByteString.EMPTY))
                .build()
                .toByteString());
    }

    private void remove(LetterRef letter, GapCause cause) {
        long serial = letter.getSerial();
        ChannelHead head = channels.head(letter.getChannel());
        if (serial >= head.firstReadable()
                && serial <= head.lastSerial
                && Gaps.countOutside(writes, head, serial, serial) > 0) {
            deletions.hide(letter.getChannel(), Gaps.of(serial, serial, cause), RemovalCause.LETTER_ENDED);
        }
        // A letter of an adopted letter has no watch on the first original.
        watches.queue(WatchTable.only(letter.getChannel(), serial, progress.logTime));
    }

    private boolean isOn() {
        return summary.getSinceMs() != 0;
    }

    private void save() {
        writes.put(LetterRows.SUMMARY, summary.build().toByteArray());
        progress.digest.add(summary.getWatches());
        progress.digest.add(summary.getPendingOrdinal());
    }
}
