package dev.skein.server.messaging.publish;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.wire.ChangeKinds;
import dev.skein.wire.Errors;
import dev.skein.wire.MessageTimes;
import dev.skein.wire.SectionView;
import org.jspecify.annotations.Nullable;

/** What a reply, a mention and an imported message must look like. The rest is decided in apply. */
final class ThreadingCheck {

    private ThreadingCheck() {}

    /** Null if nothing is wrong with a section in which some message has one of these fields. */
    static @Nullable Error problem(SectionView section) {
        try {
            boolean imports = MessageTimes.isImported(MessageFields.decode(section.message(0)));
            Checks.check(!imports || section.parts() == 1, "channels", section.parts(), "1 in an import");
            for (int i = 0; i < section.messages(); i++) {
                MessageBody body = MessageFields.decode(section.message(i));
                Checks.check(body.getTimeMs() >= 0, "time", body.getTimeMs(), "milliseconds since 1970");
                Checks.check(
                        MessageTimes.isImported(body) == imports, "time", "set for some messages", "for all or none");
                checkThread(body);
                checkMentions(body);
                boolean goesAlone = !imports && (body.getThread() != 0 || body.getMentionsEverybody());
                Checks.check(
                        !goesAlone || section.messages() == 1,
                        "messages",
                        section.messages(),
                        "1 in a publish with a reply or a mention of everybody");
                boolean isStored = imports || body.getThread() != 0 || mentions(body);
                Checks.check(
                        !isStored || !section.ephemeral(),
                        "ephemeral",
                        true,
                        "false with a thread, a mention or a time");
                Checks.check(!imports || body.getTtlMs() == 0, "ttl_ms", body.getTtlMs(), "none in an import");
            }
            return null;
        } catch (IllegalArgumentException invalid) {
            return Errors.of(Reason.REASON_INVALID_ARGUMENT, String.valueOf(invalid.getMessage()));
        }
    }

    private static void checkThread(MessageBody body) {
        long thread = body.getThread();
        Checks.check(thread >= 0, "thread", thread, "a serial, from 1");
        Checks.check(thread == 0 || !body.hasChange(), "thread", thread, "none with a change");
        Checks.check(thread == 0 || body.getTtlMs() == 0, "ttl_ms", body.getTtlMs(), "none with a reply");
    }

    private static void checkMentions(MessageBody body) {
        ChangeKind kind = body.getChange().getKind();
        Checks.check(
                !mentions(body) || !body.hasChange() || kind == ChangeKind.CHANGE_KIND_EDIT,
                "mentions",
                "set",
                "none with " + ChangeKinds.word(kind));
        int count = body.getMentionsCount();
        Checks.check(count <= Limits.MENTIONS_MAX, "mentions", count, "at most " + Limits.MENTIONS_MAX + " users");
        for (int i = 0; i < count; i++) {
            int bytes = body.getMentionsBytes(i).size();
            Checks.check(
                    bytes >= 1 && bytes <= Limits.AUTHOR_BYTES_MAX,
                    "mentions[" + i + "] bytes",
                    bytes,
                    "1 to " + Limits.AUTHOR_BYTES_MAX);
        }
    }

    private static boolean mentions(MessageBody body) {
        return body.getMentionsCount() > 0 || body.getMentionsEverybody();
    }
}
