package dev.skein.replication.shard.read;

import com.google.protobuf.UnsafeByteOperations;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.wire.Authors;
import dev.skein.wire.MessageTimes;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies a message's last edit and later appends to its content, tags and editor. client-js applies live changes by
 * the same rules.
 *
 * <p>A publish hook's tags are its verdict on one text, so an edit drops them. A publisher's own headers stay.
 */
final class Revisions {

    private final MessageBody.Builder body;
    private final FoldedMessage.Builder folded;
    private final String author;

    /** @param isLetter a dead letter has an author, but its headers are not from a hook */
    Revisions(MessageBody original, boolean isLetter, FoldedMessage.Builder folded) {
        this.body = original.toBuilder();
        this.folded = folded.addAllKeptHeaders(isOfClient(original) && !isLetter ? List.of() : tags(original));
        this.author = Authors.user(original);
    }

    void edit(MessageBody edit, long timeMillis) {
        List<Header> kept = new ArrayList<>(folded.getKeptHeadersList());
        body.getHeadersList().stream().filter(Revisions::isAuthor).forEach(kept::add);
        overwrite(kept, edit);
        body.setPayload(edit.getPayload())
                .clearMentions()
                .addAllMentions(edit.getMentionsList())
                .setMentionsEverybody(edit.getMentionsEverybody());
        folded.setEditedMs(MessageTimes.of(edit, timeMillis)).setEditor(Authors.user(edit));
    }

    /** A publisher's own headers stay with the append, because no limit bounds their sum. */
    void append(MessageBody append) {
        // A copy, because the payload shares its array with the headers.
        folded.addAppends(UnsafeByteOperations.unsafeWrap(append.getPayload().toByteArray()));
        if (isOfClient(append)) {
            overwrite(new ArrayList<>(body.getHeadersList()), append);
        }
        String user = Authors.user(append);
        if (!user.equals(author)) {
            folded.setEditor(user);
        }
    }

    MessageBody body() {
        return body.build();
    }

    private void overwrite(List<Header> headers, MessageBody change) {
        List<Header> newer = tags(change);
        newer.forEach(tag -> headers.removeIf(header -> header.getKey().equals(tag.getKey())));
        body.clearHeaders().addAllHeaders(headers).addAllHeaders(newer);
    }

    /** A node built such a message for its client, so only a hook can have given it tags. */
    private static boolean isOfClient(MessageBody message) {
        return message.getHeadersList().stream().anyMatch(Revisions::isAuthor);
    }

    private static List<Header> tags(MessageBody message) {
        return message.getHeadersList().stream()
                .filter(header -> !isAuthor(header))
                .toList();
    }

    private static boolean isAuthor(Header header) {
        return header.getKey().equals(Authors.HEADER);
    }
}
