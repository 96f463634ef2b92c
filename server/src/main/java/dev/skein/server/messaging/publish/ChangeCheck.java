package dev.skein.server.messaging.publish;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.RoomOptions;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a change must look like. Whether its target allows it is decided in apply. */
final class ChangeCheck {
    private ChangeCheck() {}

    /** Null if nothing is wrong. */
    static @Nullable Error problem(SectionView section, MessageBody body) {
        try {
            Checks.check(section.messages() == 1, "messages", section.messages(), "1 in a publish with a change");
            Checks.check(!section.ephemeral(), "ephemeral", true, "false with a change");
            check(body.getChange());
            checkRest(body);
            if (ChangeKinds.isOfRoom(body.getChange())) {
                RoomChangeCheck.check(body);
            }
            return null;
        } catch (IllegalArgumentException invalid) {
            return Errors.of(Reason.REASON_INVALID_ARGUMENT, String.valueOf(invalid.getMessage()));
        }
    }

    /** The section of a valid change, with its reaction spelled as the namespace stores it. */
    static SectionView withNormalReaction(SectionView section, Change change, RoomOptions rooms) {
        String normal = EmojiSpelling.asStored(change, rooms).getReaction();
        if (normal.equals(change.getReaction())) {
            return section;
        }
        try {
            Section.Builder rewritten = Section.parseFrom(section.bytes()).toBuilder();
            rewritten
                    .getChannelsBuilder(0)
                    .getMessagesBuilder(0)
                    .getChangeBuilder()
                    .setReaction(normal);
            return SectionView.of(rewritten);
        } catch (InvalidProtocolBufferException checkedBefore) {
            throw new IllegalStateException(checkedBefore);
        }
    }

    private static void check(Change change) {
        ChangeKind kind = change.getKind();
        String none = "none with " + ChangeKinds.word(kind);
        int bytes = change.getReactionBytes().size();
        Checks.check(ChangeKinds.isKnown(kind), "change.kind", change.getKindValue(), ChangeKinds.WORDS);
        if (ChangeKinds.isOfRoom(change)) {
            Checks.check(change.getTarget() == 0, "change.target", change.getTarget(), none);
            checkKnown(change.getRoom());
        } else {
            Checks.check(change.getTarget() >= 1, "change.target", change.getTarget(), "a serial, from 1");
            Checks.check(!change.hasRoom(), "change.room", "set", none);
        }
        if (ChangeKinds.isReaction(kind)) {
            Checks.check(
                    bytes >= 1 && bytes <= Limits.REACTION_BYTES_MAX,
                    "change.reaction bytes",
                    bytes,
                    "1 to " + Limits.REACTION_BYTES_MAX);
        } else {
            Checks.check(bytes == 0, "change.reaction bytes", bytes, none);
        }
        if (!ChangeKinds.needsAuthor(kind)) {
            Checks.check(
                    change.getExpectedVersion() == 0, "change.expected_version", change.getExpectedVersion(), none);
            Checks.check(!change.getModerator() || ChangeKinds.clearsReaction(change), "change.moderator", true, none);
        }
        Checks.check(
                !change.getEvenIfGone() || (kind == ChangeKind.CHANGE_KIND_DELETE && change.getModerator()),
                "change.even_if_gone",
                true,
                "false, except in a moderator's deletion");
        checkKnown(change);
    }

    private static void checkRest(MessageBody body) {
        ChangeKind kind = body.getChange().getKind();
        String word = ChangeKinds.word(kind);
        Checks.check(body.getKey().isEmpty(), "key", "set", "none with a change");
        Checks.check(body.getTtlMs() == 0, "ttl_ms", body.getTtlMs(), "none: a change expires with its message");
        Checks.check(
                ChangeKinds.needsAuthor(kind)
                        || ChangeKinds.isOfRoom(body.getChange())
                        || body.getChange().getModerator()
                        || !Authors.user(body).isEmpty(),
                "user",
                "none",
                "a user with " + word);
        if (!ChangeKinds.isRevision(kind)) {
            long headers = body.getHeadersList().stream()
                    .filter(header -> !header.getKey().equals(Authors.HEADER))
                    .count();
            Checks.check(
                    body.getPayload().isEmpty(),
                    "payload bytes",
                    body.getPayload().size(),
                    "none with " + word);
            Checks.check(headers == 0, "headers", headers, "none with " + word);
            checkKnown(body);
        }
    }

    private static void checkKnown(Message message) {
        Set<Integer> unknown = message.getUnknownFields().asMap().keySet();
        Checks.check(unknown.isEmpty(), "fields of a change", unknown, "only those that this release knows");
    }
}
