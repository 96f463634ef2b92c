package dev.skein.server.gateway.protocol;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.ReactionTotal;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.proto.edge.v1.ApiAppend;
import dev.skein.proto.edge.v1.ApiChange;
import dev.skein.proto.edge.v1.ApiFoldedHistoryResult;
import dev.skein.proto.edge.v1.ApiPublication;
import dev.skein.proto.edge.v1.ApiUnread;
import dev.skein.proto.edge.v1.Error;
import dev.skein.proto.edge.v1.HookRequest;
import dev.skein.proto.edge.v1.HookResult;
import dev.skein.proto.edge.v1.MessageOutline;
import dev.skein.server.runtime.TraceParents;
import dev.skein.wire.ChangeKinds;
import java.util.Base64;

/** Changes, folded history and unread counts in the gateway's JSON. */
public final class ApiChanges {
    private ApiChanges() {}

    /** @throws IllegalArgumentException if the kind or the epoch is invalid */
    public static Change parse(ApiChange change) {
        ChangeKind kind = ChangeKinds.parse(change.getKind())
                .orElseThrow(() -> new IllegalArgumentException(
                        Checks.text("change.kind", Printable.excerpt(change.getKind()), ChangeKinds.WORDS)));
        long epoch = Publications.epoch(change.getEpoch()).orElse(0);
        Checks.check(
                epoch != 0 || change.getEpoch().isEmpty(),
                "change.epoch",
                Printable.excerpt(change.getEpoch()),
                "one that publish or history has returned");
        Change.Builder parsed = Change.newBuilder();
        if (change.hasRoom() || kind == ChangeKind.CHANGE_KIND_ROOM) {
            parsed.setRoom(ApiRoomChanges.parse(change.getRoom()));
        }
        return parsed.setKind(kind)
                .setTarget(change.getTarget())
                .setReaction(change.getReaction())
                .setExpectedVersion(change.getExpectedVersion())
                .setModerator(change.getModerator())
                .setEpoch(epoch)
                .build();
    }

    /** What a publish hook is asked about a message. */
    public static HookRequest.Builder forHook(String channel, MessageBody message) {
        HookRequest.Builder request = HookRequest.newBuilder()
                .setChannel(channel)
                .setData(message.getPayload())
                .setThread(message.getThread())
                .addAllMentions(message.getMentionsList())
                .setMentionsEverybody(message.getMentionsEverybody())
                .setTraceparent(TraceParents.of(message).orElse(""));
        return message.hasChange() ? request.setChange(written(message.getChange())) : request;
    }

    /** A change as hooks and feeds show it. */
    public static ApiChange written(Change change) {
        ApiChange.Builder written = ApiChange.newBuilder();
        if (change.hasRoom()) {
            written.setRoom(ApiRoomChanges.written(change.getRoom()));
        }
        return written.setKind(ChangeKinds.word(change.getKind()))
                .setTarget(change.getTarget())
                .setReaction(change.getReaction())
                .setExpectedVersion(change.getExpectedVersion())
                .setModerator(change.getModerator())
                .build();
    }

    /** The part of a hook's approval that applies to a message: of a change, only the payload and its tags. */
    public static HookResult applicable(HookResult approval, Change change) {
        if (!ChangeKinds.isKnown(change.getKind())) {
            return approval;
        }
        return ChangeKinds.hasPayload(change)
                ? HookResult.newBuilder()
                        .setData(approval.getData())
                        .putAllTags(approval.getTagsMap())
                        .build()
                : HookResult.getDefaultInstance();
    }

    static ApiFoldedHistoryResult outline(FoldedHistoryResponse page) {
        return withoutMessages(page)
                .addAllOutlines(Lists.transform(page.getMessagesList(), ApiChanges::outline))
                .build();
    }

    static ApiFoldedHistoryResult.Builder withoutMessages(FoldedHistoryResponse page) {
        ApiFoldedHistoryResult.Builder written = ApiFoldedHistoryResult.newBuilder();
        if (page.hasAfter()) {
            written.setAfter(page.getAfter());
        }
        return written.setAnchor(page.getAnchor())
                .setOffset(page.getPosition().getSerial())
                .setEpoch(Publications.epoch(page.getPosition().getEpoch()))
                .setBefore(page.getBefore())
                .setRead(page.getRead());
    }

    /** A replica of an earlier release has returned the whole message. */
    private static MessageOutline outline(FoldedMessage message) {
        long serial = message.getMessage().getSerial();
        MessageOutline.Builder outline = MessageOutline.newBuilder()
                .setOffset(serial)
                .setVersion(message.getVersion() == serial ? 0 : message.getVersion())
                .setEditOffset(message.getEditSerial())
                .setAppends(message.getAppendCount() + message.getAppendsCount())
                .setReplies(message.getReplies())
                .setLastReply(message.getLastReply())
                .setLastReplyTime(message.getLastReplyMs())
                .setExpiresInMs(message.getExpiresInMs());
        for (ReactionTotal total : message.getReactionsList()) {
            outline.putReactions(total.getReaction(), total.getCount());
            if (total.getOwn()) {
                outline.addOwn(total.getReaction());
            }
        }
        return outline.build();
    }

    public static ApiUnread uncounted(String written, Error why) {
        return ApiUnread.newBuilder().setChannel(written).setError(why).build();
    }

    public static ApiUnread count(String written, UnreadCount count) {
        if (count.hasError()) {
            return uncounted(written, Refusal.of(count.getError()));
        }
        return ApiUnread.newBuilder()
                .setChannel(written)
                .setRead(count.getRead())
                .setUnread(count.getUnread())
                .setMore(count.getMore())
                .setOffset(count.getPosition().getSerial())
                .setEpoch(Publications.epoch(count.getPosition().getEpoch()))
                .build();
    }

    static ApiPublication folded(FoldedMessage message, long epoch) {
        ApiPublication.Builder folded =
                Publications.forApi(Publications.of(message.getMessage(), epoch), Codecs.JSON).toBuilder()
                        .setVersion(message.getVersion())
                        .setEdited(message.getEditedMs())
                        .setReplies(message.getReplies())
                        .setLastReply(message.getLastReply())
                        .setLastReplyTime(message.getLastReplyMs())
                        .setEditOffset(message.getEditSerial())
                        .setExpiresInMs(message.getExpiresInMs());
        if (message.hasEditor()) {
            folded.setEditor(message.getEditor());
        }
        message.getKeptHeadersList()
                .forEach(kept ->
                        folded.putKeptTags(kept.getKey(), kept.getValue().toStringUtf8()));
        for (ByteString append : message.getAppendsList()) {
            byte[] data = append.toByteArray();
            folded.addAppends(
                    Codecs.JSON.carries(data)
                            ? ApiAppend.newBuilder().setData(append)
                            : ApiAppend.newBuilder()
                                    .setB64Data(Base64.getEncoder().encodeToString(data)));
        }
        message.getReactionsList()
                .forEach(total -> folded.addReactionsBuilder()
                        .setReaction(total.getReaction())
                        .setCount(total.getCount())
                        .setOwn(total.getOwn()));
        return folded.build();
    }
}
