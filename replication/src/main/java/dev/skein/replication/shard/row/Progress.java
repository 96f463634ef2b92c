package dev.skein.replication.shard.row;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.FeatureLevel;
import dev.skein.core.RestoreLimits;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.proto.replication.v1.ShardRecovery;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How far the shard is: the row that is written with every batch. Owned by the apply thread. */
public final class Progress {

    public long index;
    public long term;
    public Digest digest = new Digest(0);
    public long logTime;
    public long shardSerial;
    public ShardPolicy policy = ShardPolicy.getDefaultInstance();

    /**
     * Messages older than this are to go; never beyond the log time, so that no later message falls under it. 0 from
     * level 2 on.
     */
    public long trimBefore;
    /** No entry below this index has a retained message: where the sweep by age goes on. */
    public long trimmedBelow;

    /** The entries below this index have expired, and their channels are being trimmed; 0 between such sweeps. */
    public long expiryWatermark;
    /** No entry below this index has a remembered message id. */
    public long idsForgottenBelow;
    /** The highest serial of any channel that was forgotten. A channel without a head continues above it. */
    public long serialFloor;
    /** Log time of the newest message of any channel that was forgotten. */
    public long floorTime;
    /** See {@code DeadEntries.uncheckedFrom}. Like {@link #trimmedBelow} at level 2, it may differ between replicas. */
    public long uncheckedFrom;

    /** Whether any channel has ever had a stored gap. */
    public boolean hasGaps;

    /** Removals whose result was remembered. */
    public long removals;

    /** How far a restore has come, in its own numbering. */
    public long importedThrough;

    /** Equal to {@link #shardSerial} until the first message is published. */
    public long importedSerial;

    /** Epochs that forced recoveries have begun. */
    public long era;

    /** Newest first; immutable. */
    public List<Ancestor> ancestors = List.of();

    /** Oldest first; immutable. Unlike the ancestors, it has the epochs of which no entry was known to be committed. */
    public List<ShardRecovery> recoveries = List.of();

    /** The sum of the heads' bytes, from feature level 9 on; negative before. */
    public long storedBytes = -1;

    public static Progress of(StoreReader store) {
        return read(store.get(Keys.meta()));
    }

    public static Progress read(byte @Nullable [] row) {
        Progress progress = new Progress();
        if (row != null) {
            RowReader reader = new RowReader(row);
            progress.index = reader.number();
            progress.term = reader.number();
            progress.digest = new Digest(reader.fixedLong());
            progress.logTime = reader.number();
            progress.shardSerial = reader.number();
            progress.trimBefore = reader.number();
            progress.trimmedBelow = reader.number();
            progress.idsForgottenBelow = reader.number();
            progress.policy = policyOf(reader);
            UnsupportedFormatException.checkLevel("a shard's state", progress.policy.getFeatureLevel());
            if (progress.isBounded() || reader.hasMore()) {
                progress.serialFloor = reader.number();
                progress.floorTime = reader.number();
                progress.uncheckedFrom = reader.number();
            }
            if (reader.hasMore()) {
                progress.readDeletionState(reader);
            }
        }
        return progress;
    }

    public byte[] row() {
        RowWriter row = new RowWriter()
                .number(index)
                .number(term)
                .fixed(digest.value())
                .number(logTime)
                .number(shardSerial)
                .number(trimBefore)
                .number(trimmedBelow)
                .number(idsForgottenBelow)
                .bytes(policy.toByteString());
        boolean extended = hasGaps || removals != 0 || importedThrough != 0 || !ancestors.isEmpty() || hasLateFields();
        if (isBounded() || extended) {
            row.number(serialFloor).number(floorTime).number(uncheckedFrom);
        }
        if (extended) {
            writeDeletionState(row);
        }
        return row.done();
    }

    private void writeDeletionState(RowWriter row) {
        row.number(hasGaps ? 1 : 0).number(removals).number(importedThrough).number(importedSerial);
        row.number(era).number(ancestors.size());
        ancestors.forEach(each -> row.fixed(each.epoch()).number(each.era()).number(each.serialFloor()));
        if (hasLateFields() || ancestors.stream().anyMatch(Ancestor::hasEnd)) {
            ancestors.forEach(each -> row.signed(each.endIndex()).signed(each.endShardSerial()));
        }
        if (hasLateFields()) {
            row.number(expiryWatermark);
        }
        if (!recoveries.isEmpty() || storedBytes >= 0) {
            row.number(recoveries.size());
            recoveries.forEach(
                    each -> row.fixed(each.getEpoch()).number(each.getTimeMs()).number(each.getKeptUntilMs()));
        }
        if (storedBytes >= 0) {
            row.number(storedBytes);
        }
    }

    /** Whether the row reaches beyond the ancestors, and so needs all the optional fields before that. */
    private boolean hasLateFields() {
        return expiryWatermark != 0 || !recoveries.isEmpty() || storedBytes >= 0;
    }

    private void readDeletionState(RowReader reader) {
        hasGaps = reader.number() != 0;
        removals = reader.number();
        importedThrough = reader.number();
        importedSerial = reader.number();
        era = reader.number();
        List<Ancestor> read = new ArrayList<>();
        for (int left = reader.count(Long.BYTES); left > 0; left--) {
            read.add(new Ancestor(reader.fixedLong(), reader.number(), reader.number()));
        }
        if (reader.hasMore()) {
            read.replaceAll(each -> each.endingAt(reader.signed(), reader.signed()));
        }
        ancestors = List.copyOf(read);
        expiryWatermark = reader.hasMore() ? reader.number() : 0;
        List<ShardRecovery> recorded = new ArrayList<>();
        for (int left = reader.hasMore() ? reader.count(Long.BYTES) : 0; left > 0; left--) {
            recorded.add(ShardRecovery.newBuilder()
                    .setEpoch(reader.fixedLong())
                    .setTimeMs(reader.number())
                    .setKeptUntilMs(reader.number())
                    .build());
        }
        recoveries = List.copyOf(recorded);
        storedBytes = reader.hasMore() ? reader.number() : -1;
    }

    public AppliedPoint point() {
        return new AppliedPoint(index, term, digest.value(), logTime, shardSerial);
    }

    /** Whether the rules of a {@link dev.skein.core.FeatureLevel} are in force. */
    public boolean hasLevel(int level) {
        return policy.getFeatureLevel() >= level;
    }

    /** Whether the rules of {@link FeatureLevel#BOUNDED_STATE} are in force. */
    public boolean isBounded() {
        return hasLevel(FeatureLevel.BOUNDED_STATE);
    }

    /** Whether the rules of {@link FeatureLevel#DELETION} are in force. */
    public boolean erases() {
        return hasLevel(FeatureLevel.DELETION);
    }

    /** Begins an epoch; the present one becomes its ancestor. Returns whether anything changed. */
    public boolean beginEpoch(long next) {
        if (next == 0 || next == epoch()) {
            return false;
        }
        if (epoch() != 0) {
            era++;
            Ancestor ended = new Ancestor(epoch(), era, serialFloor);
            if (hasLevel(FeatureLevel.CONSUMER_GROUPS)) {
                ended = ended.endingAt(index - 1, shardSerial);
            }
            ancestors = Stream.concat(Stream.of(ended), ancestors.stream())
                    .limit(Ancestor.REMEMBERED)
                    .toList();
        }
        policy = policy.toBuilder().setEpoch(next).build();
        digest.add(next);
        return true;
    }

    /** Remembers a forced recovery. The entry of an earlier one follows a later one's if that has moved it. */
    public void record(ShardRecovery recovery) {
        List<ShardRecovery> all = Stream.concat(recoveries.stream(), Stream.of(recovery))
                .distinct()
                .sorted(Comparator.comparingLong(ShardRecovery::getTimeMs))
                .toList();
        recoveries = List.copyOf(all.subList(Math.max(0, all.size() - RestoreLimits.RECOVERIES_MAX), all.size()));
        digest.add(recovery.getTimeMs());
    }

    /** Adds an epoch of a backup as the oldest ancestor, unless it is known or there are too many. */
    public void descendFrom(long epoch) {
        boolean known = epoch == epoch() || ancestors.stream().anyMatch(each -> each.epoch() == epoch);
        if (!known && ancestors.size() < Ancestor.REMEMBERED) {
            ancestors = Stream.concat(ancestors.stream(), Stream.of(new Ancestor(epoch, 0, 0)))
                    .toList();
            digest.add(epoch);
        }
    }

    public long epoch() {
        return policy.getEpoch();
    }

    /** Time stands still rather than going back when a new leader's clock is behind. */
    public void advanceTime(long millis) {
        logTime = Math.max(logTime, millis);
    }

    /** Takes a policy unless it is older than the present one. The first one fixes the epoch. */
    public void adopt(ShardPolicy next) {
        if (next.getVersion() < policy.getVersion()) {
            return;
        }
        boolean first = policy.equals(ShardPolicy.getDefaultInstance());
        policy = next.toBuilder()
                .setEpoch(first ? next.getEpoch() : policy.getEpoch())
                .setFeatureLevel(Math.max(next.getFeatureLevel(), policy.getFeatureLevel()))
                .build();
        digest.add(policy.getVersion());
        digest.add(policy.getEpoch());
    }

    private static ShardPolicy policyOf(RowReader reader) {
        try {
            return ShardPolicy.parseFrom(reader.bytes());
        } catch (InvalidProtocolBufferException e) {
            throw new StateBrokenException("policy row is damaged", e);
        }
    }

    /** Whether the shard's channels are rooms with participants. */
    public boolean hasParticipants() {
        return policy.getUserRoomsMax() != 0;
    }
}
