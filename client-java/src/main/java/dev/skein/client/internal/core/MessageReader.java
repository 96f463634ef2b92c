package dev.skein.client.internal.core;

import com.google.protobuf.ByteString;
import dev.skein.client.Author;
import dev.skein.client.FoldedMessage;
import dev.skein.client.Header;
import dev.skein.client.Mentions;
import dev.skein.client.Message;
import dev.skein.client.Payload;
import dev.skein.client.Position;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.edge.v1.ClientInfo;
import dev.skein.wire.Authors;
import dev.skein.wire.MessageTimes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes messages of one channel from what was received; what they have in common is made once. Used by one thread at a time. */
public final class MessageReader {

    private final String channel;
    private ByteString lastProducer = ByteString.EMPTY;
    private Optional<Payload> lastProducerPayload = Optional.empty();

    /** For messages of this channel. */
    public MessageReader(String channel) {
        this.channel = channel;
    }

    /** A message as the application sees it. */
    public Message read(long epoch, StoredMessage stored) {
        return read(channel, epoch, stored);
    }

    /** The same for a message of another channel. */
    public Message read(String channel, long epoch, StoredMessage stored) {
        MessageBody body = stored.getBody();
        return new Message(
                channel,
                new Position(epoch, stored.getSerial()),
                stored.getShardSerial(),
                Instant.ofEpochMilli(MessageTimes.of(stored)),
                stored.getEphemeral(),
                body.getMessageId().isEmpty() ? Optional.empty() : Optional.of(body.getMessageId()),
                producer(stored.getProducer()),
                stored.getSequence(),
                body.getHeadersCount() == 0 ? List.of() : headers(body),
                Wire.payload(body.getPayload()),
                body.getKey().isEmpty() ? Optional.empty() : Optional.of(body.getKey()),
                body.hasChange() ? Optional.of(Wire.change(body.getChange())) : Optional.empty(),
                body.getHeadersCount() == 0 && body.getUser().isEmpty()
                        ? Optional.empty()
                        : Authors.of(body).map(MessageReader::author),
                Wire.unlessZero(body.getThread()),
                body.getMentionsCount() == 0 && !body.getMentionsEverybody()
                        ? Mentions.NONE
                        : new Mentions(
                                body.getMentionsList().stream()
                                        .limit(Limits.MENTIONS_MAX)
                                        .toList(),
                                body.getMentionsEverybody()),
                MessageTimes.isImported(body));
    }

    /** @param json whether the namespace requires JSON */
    public FoldedMessage read(long epoch, dev.skein.proto.client.v1.FoldedMessage folded, boolean json) {
        return new FoldedMessage(
                read(epoch, folded.getMessage()),
                folded.getAppendsList().stream().map(Wire::payload).toList(),
                folded.getVersion(),
                Optional.of(folded.getEditedMs()).filter(millis -> millis != 0).map(Instant::ofEpochMilli),
                folded.getReactionsList().stream()
                        .map(total -> new FoldedMessage.Reaction(total.getReaction(), total.getCount(), total.getOwn()))
                        .toList(),
                folded.hasEditor() ? Optional.of(folded.getEditor()) : Optional.empty(),
                json,
                folded.getReplies() == 0
                        ? Optional.empty()
                        : Optional.of(new FoldedMessage.Replies(
                                folded.getReplies(),
                                folded.getLastReply(),
                                Instant.ofEpochMilli(folded.getLastReplyMs()))));
    }

    private static Author author(ClientInfo info) {
        return new Author(
                info.getUser(), info.getClient(), Wire.payload(info.getConnInfo()), Wire.payload(info.getChanInfo()));
    }

    private static List<Header> headers(MessageBody body) {
        List<Header> headers = new ArrayList<>(body.getHeadersCount());
        for (dev.skein.proto.client.v1.Header header : body.getHeadersList()) {
            headers.add(new Header(header.getKey(), Wire.payload(header.getValue())));
        }
        return headers;
    }

    private Optional<Payload> producer(ByteString producer) {
        if (!producer.equals(lastProducer)) {
            // A copy, because what was received is part of a whole frame.
            lastProducer = ByteString.copyFrom(producer.asReadOnlyByteBuffer());
            lastProducerPayload = producer.isEmpty() ? Optional.empty() : Optional.of(Wire.payload(producer));
        }
        return lastProducerPayload;
    }
}
