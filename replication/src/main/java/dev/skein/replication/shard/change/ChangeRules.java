package dev.skein.replication.shard.change;

import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.Lineage;
import dev.skein.replication.shard.dedup.Publication;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.replication.store.Cursor;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.Errors;
import dev.skein.wire.ReceiptRuns;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides whether one change is stored. The node that took it has checked its shape and its sender's permissions. */
record ChangeRules(ChangeRows rows, Progress progress, Change change, Label label) {

    /** A refusal, or the receipt of an earlier change with the same effect. Null if the change is to be stored. */
    @Nullable
    Publication verdict() {
        if (!label.isChange()) {
            return new Publication.Denied(Refusals.malformed("change", "no kind or target", "both"));
        }
        if (label.target() > rows.head().lastSerial) {
            return missing("at most " + rows.head().lastSerial + ", the channel's last serial");
        }
        if (!isOfThisHistory()) {
            return missing("a message that survived the restore or forced recovery");
        }
        if (label.kind() == ChangeKind.CHANGE_KIND_READ) {
            return marker();
        }
        if (repeatsDeletion()) {
            return null;
        }
        Original target = rows.original(label.target());
        if (target == null || target.expiresMillis() <= progress.logTime) {
            boolean unlabelled = rows.head().firstReadable() <= label.target()
                    && label.target() < rows.head().firstLabelled();
            return missing(
                    unlabelled
                            ? "a message that was published after changes were enabled"
                            : "a message that is not deleted, expired or itself a change");
        }
        return ChangeKinds.isReaction(label.kind()) ? reaction(target) : revision(target);
    }

    private boolean repeatsDeletion() {
        return change.getEvenIfGone()
                && change.getModerator()
                && label.kind() == ChangeKind.CHANGE_KIND_DELETE
                && progress.hasLevel(FeatureLevel.CROWDS)
                && (label.target() < rows.head().firstReadable()
                        || !Gaps.overlapping(rows.state(), rows.head(), label.target(), label.target(), 1)
                                .isEmpty());
    }

    private boolean isOfThisHistory() {
        return change.getEpoch() == 0
                || change.getEpoch() == progress.epoch()
                || label.target()
                        <= Lineage.extent(rows.state(), progress, rows.head())
                                .sharedWith(change.getEpoch())
                                .orElse(0);
    }

    /** A marker must pass a message, so readers who may not publish cannot fill the channel with markers. */
    private @Nullable Publication marker() {
        Located marker = rows.marker(label.user());
        if (marker == null) {
            return null;
        }
        long first = Math.max(marker.label().target() + 1, rows.head().firstReadable());
        if (first <= label.target() && first < rows.head().firstLabelled()) {
            return null;
        }
        try (Cursor passed = rows.originals(first, label.target())) {
            return passed.next() || rows.newestReply(first, label.target()) != 0 ? null : repeats(marker);
        }
    }

    /** Only effective reactions are stored, so a subscriber can keep the totals by adding and subtracting. */
    private @Nullable Publication reaction(Original target) {
        if (ChangeKinds.clearsReaction(change) && progress.hasLevel(FeatureLevel.CROWDS)) {
            return target.reactions().containsKey(label.reaction()) ? null : missing("a message with this reaction");
        }
        Located present = rows.reaction(label);
        if (label.kind() == ChangeKind.CHANGE_KIND_UNREACT) {
            return present == null ? missing("a message to which this user has added this reaction") : null;
        }
        if (present != null) {
            return repeats(present);
        }
        return target.reactions().containsKey(label.reaction())
                ? null
                : newReaction(target.reactions().size());
    }

    /** A user adds a new reaction only while more are free than they have, so the last ones are left to others. */
    private @Nullable Publication newReaction(int kinds) {
        int free = Limits.REACTION_KINDS_MAX - kinds;
        if (free > 0 && free <= kinds && progress.hasLevel(FeatureLevel.CROWDS)) {
            int own =
                    rows.reactions(label.user(), label.target(), label.target()).size();
            return limit("this user's reactions", own + 1L, free);
        }
        return limit("different reactions", kinds + 1L, Limits.REACTION_KINDS_MAX);
    }

    private @Nullable Publication revision(Original target) {
        if (!change.getModerator()
                && !label.user().equals(target.message().label().user())) {
            return denied(
                    Reason.REASON_NOT_AUTHOR,
                    Checks.text("change.target", label.target(), "a message of the same author"));
        }
        if (change.getExpectedVersion() != 0 && change.getExpectedVersion() != target.version()) {
            String version = Long.toString(target.version());
            String text =
                    Checks.text("change.expected_version", Long.toUnsignedString(change.getExpectedVersion()), version);
            return new Publication.Denied(Errors.of(Reason.REASON_VERSION_CONFLICT, text, Map.of("version", version)));
        }
        // An edit beyond the limit replaces the earlier edits and appends.
        if (label.kind() == ChangeKind.CHANGE_KIND_DELETE
                || (label.kind() == ChangeKind.CHANGE_KIND_EDIT && progress.hasLevel(FeatureLevel.CROWDS))) {
            return null;
        }
        Publication full = limit("edits and appends", target.revisions + 1L, Limits.REVISIONS_MAX);
        return full == null && label.kind() == ChangeKind.CHANGE_KIND_APPEND
                ? limit("appended bytes", target.appendedBytes + label.payloadBytes(), Limits.APPENDED_BYTES_MAX)
                : full;
    }

    private Publication repeats(Located earlier) {
        ReceiptRuns receipts = new ReceiptRuns(progress.epoch());
        receipts.add(earlier.serial(), earlier.shardSerial(), earlier.timeMillis(), true);
        return new Publication.Taken(receipts.build());
    }

    private @Nullable Publication limit(String what, long amount, long max) {
        return amount <= max
                ? null
                : denied(
                        Reason.REASON_TOO_MANY_CHANGES,
                        Checks.text(what + " of message " + label.target(), amount, "at most " + max));
    }

    private Publication missing(String expected) {
        return denied(Reason.REASON_TARGET_NOT_FOUND, Checks.text("change.target", label.target(), expected));
    }

    private static Publication denied(Reason reason, String text) {
        return new Publication.Denied(Errors.of(reason, text));
    }
}
