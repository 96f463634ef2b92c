package dev.skein.replication.shard.channel;

import com.google.common.primitives.ImmutableLongArray;
import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.wire.Authors;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.MessageTimes;
import dev.skein.wire.SectionView;
import java.util.stream.IntStream;

/**
 * The part of a {@link Label} that places a message in a conversation. From feature level 9 on.
 *
 * @param thread the serial of the message that it replies to; 0 if it is no reply
 * @param mentions a {@link #user} for each other user whom it mentions, or only {@link #EVERYBODY}
 * @param importedMillis the time of an imported message; 0 for any other
 */
public record Threading(long thread, ImmutableLongArray mentions, long importedMillis) {

    public static final Threading NONE = new Threading(0, ImmutableLongArray.of(), 0);

    /** No user has this hash, because a nameless one cannot be mentioned. */
    public static final long EVERYBODY = 0;

    /** An imported message is never unread, so its mentions are left out. */
    static Threading of(ChannelKey channel, MessageBody body) {
        long thread = Math.max(0, body.getThread());
        if (MessageTimes.isImported(body)) {
            return new Threading(thread, ImmutableLongArray.of(), body.getTimeMs());
        }
        if (body.getMentionsEverybody()) {
            return new Threading(thread, ImmutableLongArray.of(EVERYBODY), 0);
        }
        if (thread == 0 && body.getMentionsCount() == 0) {
            return NONE;
        }
        String author = Authors.user(body);
        return new Threading(
                thread,
                ImmutableLongArray.copyOf(body.getMentionsList().stream()
                        .filter(name -> !name.isEmpty() && !name.equals(author))
                        .mapToLong(name -> user(Label.user(channel, name)))
                        .distinct()),
                0);
    }

    /** Whether some message is a reply, has a mention or is imported. */
    public static boolean isIn(SectionView section) {
        return IntStream.range(0, section.messages())
                .mapToObj(i -> MessageFields.decode(section.message(i)))
                .anyMatch(body -> body.getThread() != 0
                        || body.getMentionsCount() > 0
                        || body.getMentionsEverybody()
                        || MessageTimes.isImported(body));
    }

    /** The start of a label's user; 0 for nobody. */
    public static long user(ByteString label) {
        return label.isEmpty() ? 0 : label.asReadOnlyByteBuffer().getLong();
    }

    static Threading read(RowReader row) {
        long thread = row.number();
        ImmutableLongArray.Builder mentions = ImmutableLongArray.builder(0);
        for (int left = row.count(Long.BYTES); left > 0; left--) {
            mentions.add(row.fixedLong());
        }
        return new Threading(thread, mentions.build(), row.number());
    }

    void write(RowWriter row) {
        row.number(thread).number(mentions.length());
        mentions.forEach(row::fixed);
        row.number(importedMillis);
    }
}
