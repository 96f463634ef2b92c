package dev.skein.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.server.runtime.rpc.DecodedSize;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The decision on a client's publish, and what is then stored. Every front end gets its permission here, so none can
 * store a user's message without its author, or with another user's producer.
 *
 * @param section what to publish in place of the section that was sent
 * @param actor the holder of the credential, for the audit log; empty without access control
 * @param address the client's, for the audit log; empty if it is unknown
 * @param writer who is charged for it
 * @param authored whether the node has set the field {@code user}, which then needs no namespace with changes
 * @param denial null if the publish is allowed
 */
public record PublishPermit(
        SectionView section,
        String actor,
        String address,
        Writer writer,
        boolean authored,
        @Nullable Error denial) {

    /** Protobuf fields of a user's section: more than the most messages with the most headers have. */
    static final int FIELDS_MAX = 256_000;

    /** Those of a later version, on average. */
    static final int UNKNOWN_FIELDS_PER_MESSAGE_MAX = 4;

    /** No size limit of a message covers them. It is more than a channel's longest name needs. */
    static final int ENVELOPE_BYTES_PER_MESSAGE_MAX = 512;

    /**
     * Checks a section, and counts it towards the quota. Call it on the caller's loop.
     *
     * @param caller null without access control
     */
    public static PublishPermit check(@Nullable Caller caller, SectionView sent) {
        if (caller == null) {
            return new PublishPermit(sent, "", "", Writer.SERVICE, false, null);
        }
        Error inflated = caller.share() == Caller.SERVICE_SHARE ? null : tooManyFields(sent);
        PublishPermit asSent = new PublishPermit(
                sent,
                caller.holder(),
                caller.address(),
                Writer.of(caller),
                false,
                inflated == null ? caller.mayPublish(sent) : inflated);
        if (asSent.denial != null || !caller.rights().sendsAsItself()) {
            return asSent;
        }
        try {
            SectionView section = withAuthor(sent, caller);
            return new PublishPermit(
                    withOwner(section, caller), caller.holder(), caller.address(), asSent.writer, true, null);
        } catch (InvalidProtocolBufferException malformed) {
            return asSent.deniedBy(Errors.of(
                    Reason.REASON_INVALID_ARGUMENT, Checks.text("section", "malformed", "a serialised Section")));
        }
    }

    /** For a gateway's section that was checked and counted before the publish hook approved it. */
    public static PublishPermit afterHook(@Nullable Caller caller, SectionView section, String channel) {
        return caller == null
                ? check(null, section)
                : new PublishPermit(
                        section,
                        caller.holder(),
                        caller.address(),
                        Writer.of(caller),
                        false,
                        caller.rights().mayContinue(Permission.PERMISSION_PUBLISH, channel));
    }

    /** Adds the result of a further check. The first denial counts. */
    public PublishPermit deniedBy(@Nullable Error further) {
        return denial != null || further == null
                ? this
                : new PublishPermit(section, actor, address, writer, authored, further);
    }

    /** For the section as a publish hook has rewritten it. */
    public PublishPermit withSection(SectionView approved) {
        return new PublishPermit(approved, actor, address, writer, authored, denial);
    }

    public PublishPermit withWriter(Writer charged) {
        return new PublishPermit(section, actor, address, charged, authored, denial);
    }

    /** This node decodes a user's section, and every reader its messages. */
    private static @Nullable Error tooManyFields(SectionView section) {
        DecodedSize size = DecodedSize.of(section.bytes(), Section.getDescriptor());
        long unknownMax =
                UNKNOWN_FIELDS_PER_MESSAGE_MAX * (1L + Math.min(section.messages(), Limits.MESSAGES_PER_PUBLISH_MAX));
        long messageBytes = IntStream.range(0, section.messages())
                .mapToLong(section::messageBytes)
                .sum();
        long envelopeMax = ENVELOPE_BYTES_PER_MESSAGE_MAX * (1L + section.messages());
        Error error = tooMany("fields of a section", size.fields(), FIELDS_MAX);
        error = error == null ? tooMany("unknown fields of a section", size.unknownFields(), unknownMax) : error;
        return error == null
                ? tooMany("bytes of a section outside its messages", section.size() - messageBytes, envelopeMax)
                : error;
    }

    private static @Nullable Error tooMany(String name, long count, long max) {
        return count > max
                ? Errors.of(Reason.REASON_INVALID_ARGUMENT, Checks.text(name, count, "at most " + max))
                : null;
    }

    private static SectionView withAuthor(SectionView sent, Caller caller) throws InvalidProtocolBufferException {
        Section.Builder section = Section.parseFrom(sent.bytes()).toBuilder();
        String user = caller.user();
        boolean ownIds = caller.rights().isUser();
        section.getChannelsBuilderList()
                .forEach(part -> part.getMessagesBuilderList()
                        .forEach(message -> message.setUser(user)
                                .setIdByUser(ownIds && !message.getMessageId().isEmpty())));
        return SectionView.of(section);
    }

    /** The hash includes the producer, because it stays in the log after the user's messages are erased. */
    private static SectionView withOwner(SectionView sent, Caller caller) {
        if (sent.producer().isEmpty()) {
            return sent;
        }
        long hash = Hashing.sha256()
                .newHasher()
                .putBytes(sent.producer().asReadOnlyByteBuffer())
                .putString(caller.holder(), UTF_8)
                .hash()
                .asLong();
        // This replaces an owner that the client has set.
        return sent.with(PublishSection.newBuilder().setOwner((hash >>> 1) | 1));
    }
}
