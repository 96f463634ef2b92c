package dev.skein.replication.shard.channel;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.wire.Authors;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.SectionView;

/**
 * What a posting says about one message in a namespace with changes. Apply cannot read the log, and decides by labels.
 * The index is never erased, so a label holds only hashes of what users wrote.
 *
 * @param kind UNSPECIFIED for an original message
 * @param user see {@link #user(ChannelKey, String)}
 * @param target the serial that a change refers to
 * @param reaction a hash other than 0; 0 for other kinds
 * @param payloadBytes what an append counts towards the limit: its payload, or more if its section says so
 */
public record Label(
        ChangeKind kind, ByteString user, long target, long reaction, int payloadBytes, Threading threading) {
    public static final int USER_BYTES = 12;

    /** Added to the stored kind of a label that ends with its {@link Threading}. */
    private static final int WITH_THREADING = 64;

    /**
     * For a message that is being stored. A dead letter names the author of its original, who does not own the letter.
     * A body that cannot be decoded is an original without an author, on every replica.
     */
    public static Label of(ChannelKey channel, SectionView section, MessageBody body, Progress progress) {
        Label label = of(channel, body);
        if (!label.isChange() && section.firstSequence() == 1 && LetterFormat.isLetter(section.producer())) {
            return original(ByteString.EMPTY);
        }
        int bytes =
                label.kind == ChangeKind.CHANGE_KIND_APPEND ? Math.max(section.appendBytes(), label.payloadBytes) : 0;
        // Earlier levels stored fields that they did not know, and ignored them.
        boolean isThreaded = progress.hasLevel(FeatureLevel.SAFE_DEFAULTS)
                && (!label.isChange() || label.kind == ChangeKind.CHANGE_KIND_EDIT);
        return new Label(
                label.kind,
                label.user,
                label.target,
                label.reaction,
                bytes,
                isThreaded ? Threading.of(channel, body) : Threading.NONE);
    }

    /** Without its {@link Threading}. */
    public static Label of(ChannelKey channel, MessageBody body) {
        ByteString user = user(channel, Authors.user(body));
        Change change = body.getChange();
        ChangeKind kind = change.getKind();
        if (!ChangeKinds.isOfRoom(change) && (!ChangeKinds.isKnown(kind) || change.getTarget() < 1)) {
            return original(user);
        }
        long reaction = ChangeKinds.isReaction(kind) ? reaction(change.getReaction()) : 0;
        int bytes = kind == ChangeKind.CHANGE_KIND_APPEND ? body.getPayload().size() : 0;
        return new Label(kind, user, change.getTarget(), reaction, bytes, Threading.NONE);
    }

    /** What stands for a reaction in a label. */
    public static long reaction(String name) {
        return Hashing.sha256().hashString(name, UTF_8).asLong() | 1;
    }

    /** A hash that differs from channel to channel; empty for nobody. */
    public static ByteString user(ChannelKey channel, String user) {
        return user.isEmpty()
                ? ByteString.EMPTY
                : ByteString.copyFrom(
                        Hashing.sha256()
                                .hashString(channel + "\0" + user, UTF_8)
                                .asBytes(),
                        0,
                        USER_BYTES);
    }

    public static Label read(RowReader row) {
        int stored = row.count();
        ChangeKind kind = ChangeKind.forNumber(stored % WITH_THREADING);
        if (kind == null) {
            throw row.broken();
        }
        boolean isChange = kind != ChangeKind.CHANGE_KIND_UNSPECIFIED;
        return new Label(
                kind,
                row.bytes(),
                isChange ? row.number() : 0,
                isChange ? row.number() : 0,
                isChange ? row.count() : 0,
                stored >= WITH_THREADING ? Threading.read(row) : Threading.NONE);
    }

    public void write(RowWriter row) {
        boolean isThreaded = !threading.equals(Threading.NONE);
        row.number(kind.getNumber() + (isThreaded ? WITH_THREADING : 0)).bytes(user);
        if (isChange()) {
            row.number(target).number(reaction).number(payloadBytes);
        }
        if (isThreaded) {
            threading.write(row);
        }
    }

    /** The serial of the message that it replies to; 0 if it is no reply. */
    public long thread() {
        return threading.thread();
    }

    public boolean isImported() {
        return threading.importedMillis() != 0;
    }

    public boolean isChange() {
        return kind != ChangeKind.CHANGE_KIND_UNSPECIFIED;
    }

    private static Label original(ByteString user) {
        return new Label(ChangeKind.CHANGE_KIND_UNSPECIFIED, user, 0, 0, 0, Threading.NONE);
    }
}
