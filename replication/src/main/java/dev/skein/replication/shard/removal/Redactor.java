package dev.skein.replication.shard.removal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.replication.TailMessage;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.channel.Slice;
import dev.skein.replication.shard.read.BlockChecksums;
import dev.skein.replication.shard.read.EntryView;
import dev.skein.replication.shard.read.IndexedRun;
import dev.skein.replication.shard.read.IndexedRuns;
import dev.skein.replication.shard.row.ErasedBody;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.StoreView;
import dev.skein.wire.ByteRange;
import dev.skein.wire.SectionView;
import dev.skein.wire.WireReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Overwrites the message bodies in an entry that nobody can read: deleted, superseded, trimmed and expired ones, and
 * copies that were never indexed. It decides by one view of the state. The entry keeps its length and structure, so the
 * index stays valid. A redacted entry must never be applied. Used by one thread.
 */
public final class Redactor implements AutoCloseable {

    private final StoreView view;
    private final Progress progress;
    private final IndexedRuns index;
    private final long nowMillis;
    private long nextExpiryMillis = Long.MAX_VALUE;

    Redactor(StoreView view, long nowMillis) {
        this.view = view;
        this.progress = Progress.of(view);
        this.index = new IndexedRuns(view);
        this.nowMillis = Math.max(nowMillis, progress.logTime);
    }

    /** Whether any body or member of an entry was erased. False for bytes that are no shard entry. */
    public static boolean isRedacted(ByteString entry) {
        try {
            EntryView view = EntryView.of(entry);
            for (int i = 0; i < view.sections(); i++) {
                SectionView section = view.section(i);
                for (int ordinal = 0; ordinal < section.messages(); ordinal++) {
                    if (ErasedBody.causeOf(section.message(ordinal)) != null) {
                        return true;
                    }
                }
            }
            return PresenceRedaction.isRedacted(view);
        } catch (InvalidProtocolBufferException | UnsupportedFormatException noShardEntry) {
            return false;
        }
    }

    /**
     * Redacts the committed entry of an index.
     *
     * @return the same instance if nothing is to be erased, the entry is not applied, or the feature level is below 4
     * @throws StateBrokenException when the bytes are not the entry that was applied
     */
    public ByteString redact(long entryIndex, ByteString entry) {
        nextExpiryMillis = Long.MAX_VALUE;
        if (!progress.erases() || entryIndex > progress.index) {
            return entry;
        }
        try {
            ByteRange range = ByteRange.of(entry);
            EntryView parsed = EntryView.of(range);
            List<SectionView> sections = sections(parsed);
            byte[] redacted = overwrite(range, sections, causes(entryIndex, sections));
            if (progress.hasLevel(FeatureLevel.COMBINED) && PresenceRedaction.isNeeded(parsed)) {
                redacted = redacted == null ? entry.toByteArray() : redacted;
                PresenceRedaction.overwrite(redacted);
            }
            if (redacted != null && parsed.hasBlockChecksums()) {
                BlockChecksums.write(redacted);
            }
            return redacted == null ? entry : UnsafeByteOperations.unsafeWrap(redacted);
        } catch (InvalidProtocolBufferException e) {
            throw new StateBrokenException("entry " + entryIndex + " isn't a shard entry", e);
        }
    }

    @Override
    public void close() {
        view.close();
    }

    /** When the first of the messages that the last {@link #redact} left expires. */
    long nextExpiryMillis() {
        return nextExpiryMillis;
    }

    StoreView view() {
        return view;
    }

    Progress progress() {
        return progress;
    }

    IndexedRuns index() {
        return index;
    }

    long nowMillis() {
        return nowMillis;
    }

    private static List<SectionView> sections(EntryView entry) throws InvalidProtocolBufferException {
        List<SectionView> sections = new ArrayList<>(entry.sections());
        for (int i = 0; i < entry.sections(); i++) {
            sections.add(entry.section(i));
        }
        return sections;
    }

    /** Why each message is gone, by section and ordinal; UNSPECIFIED for one that can be read. */
    private GapCause[][] causes(long entryIndex, List<SectionView> sections) {
        GapCause[][] causes = new GapCause[sections.size()][];
        for (int i = 0; i < causes.length; i++) {
            causes[i] = new GapCause[sections.get(i).messages()];
            Arrays.fill(causes[i], GapCause.GAP_CAUSE_RETENTION);
        }
        byte[] row = view.get(Keys.numbered(Keys.ENTRIES, entryIndex));
        for (IndexedRun run : row == null ? List.<IndexedRun>of() : index.retained(EntryRuns.read(row))) {
            long serial = run.run().firstSerial();
            for (Slice slice : run.run().slices()) {
                if (slice.section() >= causes.length
                        || slice.ordinal() + slice.count() > causes[slice.section()].length) {
                    throw new StateBrokenException(
                            "entry " + entryIndex + " lacks serial " + serial + " of " + run.channel());
                }
                SectionView section = sections.get(slice.section());
                for (int i = slice.ordinal(); i < slice.ordinal() + slice.count(); i++) {
                    causes[slice.section()][i] = cause(run, serial++, section, i);
                }
            }
        }
        return causes;
    }

    private GapCause cause(IndexedRun run, long serial, SectionView section, int ordinal) {
        GapCause hidden = run.causeAt(serial);
        if (hidden != null) {
            return hidden;
        }
        long ttlMillis = MessageFields.ttlMillis(section, ordinal, section.reader());
        long expiresMillis = TailMessage.expiry(run.run().timeMillis(), ttlMillis);
        if (nowMillis >= expiresMillis) {
            return GapCause.GAP_CAUSE_EXPIRED;
        }
        nextExpiryMillis = Math.min(nextExpiryMillis, expiresMillis);
        return GapCause.GAP_CAUSE_UNSPECIFIED;
    }

    /** A redacted copy; null when nothing changes. */
    private static byte @Nullable [] overwrite(ByteRange entry, List<SectionView> sections, GapCause[][] causes) {
        byte[] copy = null;
        for (int i = 0; i < causes.length; i++) {
            SectionView section = sections.get(i);
            WireReader reader = section.reader();
            for (int ordinal = 0; ordinal < causes[i].length; ordinal++) {
                if (causes[i][ordinal] != GapCause.GAP_CAUSE_UNSPECIFIED
                        && section.messageBytes(ordinal) >= 2
                        && ErasedBody.causeOf(section.message(ordinal)) == null) {
                    copy = copy == null ? Arrays.copyOfRange(entry.array(), entry.from(), entry.to()) : copy;
                    section.body(ordinal, reader);
                    ErasedBody.write(
                            copy, reader.position() - entry.from(), section.messageBytes(ordinal), causes[i][ordinal]);
                }
            }
        }
        return copy;
    }
}
