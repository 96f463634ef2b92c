package dev.skein.server.messaging.publish;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.core.testing.VirtualTime;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.Section;
import dev.skein.server.access.PublishPermit;
import dev.skein.server.access.Writer;
import dev.skein.server.testing.RecordingAudit;
import dev.skein.wire.SectionView;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ModerationAuditTest {

    @Test
    void oneModeratorInALoopTakesOnlyTheirShareOfTheAuditLog() {
        RecordingAudit log = new RecordingAudit();
        VirtualTime clock = new VirtualTime();
        ModerationAudit audit = new ModerationAudit(log, clock);
        Section.Builder edit = Section.newBuilder();
        edit.addChannelsBuilder()
                .setChannel("chat:room")
                .addMessagesBuilder()
                .getChangeBuilder()
                .setKind(ChangeKind.CHANGE_KIND_EDIT)
                .setTarget(1)
                .setModerator(true);

        for (int i = 0; i < ModerationAudit.RECORDS_PER_HOUR_MAX + 3; i++) {
            begin(audit, "sub:eve", SectionView.of(edit));
        }
        begin(audit, "sub:ann", SectionView.of(edit));
        clock.after(Duration.ofHours(1).toNanos(), () -> {});
        clock.step(Long.MAX_VALUE);
        begin(audit, "sub:eve", SectionView.of(edit));

        assertEquals(ModerationAudit.RECORDS_PER_HOUR_MAX + 2, log.actions.size());
    }

    private static void begin(ModerationAudit audit, String actor, SectionView section) {
        Writer writer = new Writer(1, true, channel -> false);
        audit.begin(new PublishPermit(section, actor, "", writer, false, null), section, outcome -> {});
    }
}
