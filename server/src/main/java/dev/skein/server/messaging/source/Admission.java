package dev.skein.server.messaging.source;

import dev.skein.proto.client.v1.Change;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.TailMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Proof that a user was a participant of a room when it ended at {@code lastSerial}. They may be sent what lies from
 * {@code firstSerial} to there.
 *
 * @param deletedSerial at which the last room of this name was deleted; 0 if none was
 */
public record Admission(long epoch, long firstSerial, long lastSerial, long deletedSerial) {

    boolean covers(long ofEpoch, long serial) {
        return (ofEpoch == epoch || ofEpoch == 0) && serial <= lastSerial;
    }

    /** An edit would show what it has replaced, so the changes of hidden messages are hidden too. */
    public boolean hides(TailMessage message) {
        if (firstSerial <= 1 || message.ephemeral()) {
            return false;
        }
        Change change = message.stored().getBody().getChange();
        return message.serial() < firstSerial || (change.getTarget() != 0 && change.getTarget() < firstSerial);
    }

    ChannelExtent visible(ChannelExtent extent) {
        long first = Math.min(Math.max(extent.firstSerial(), firstSerial), extent.lastSerial() + 1);
        return new ChannelExtent(extent.epoch(), first, extent.lastSerial(), extent.ancestors());
    }

    /** A backward page ends where the user joined. */
    ChannelPage visible(ChannelPage page, boolean backward) {
        if (firstSerial <= 1) {
            return page;
        }
        List<TailMessage> messages = new ArrayList<>();
        List<HistoryGap> gaps = new ArrayList<>();
        page.gaps().stream()
                .filter(gap -> gap.getLastSerial() >= firstSerial)
                .forEach(gap -> gaps.add(gap.toBuilder()
                        .setFirstSerial(Math.max(gap.getFirstSerial(), firstSerial))
                        .build()));
        for (TailMessage each : page.messages()) {
            if (!hides(each)) {
                messages.add(each);
            } else if (each.serial() >= firstSerial) {
                gaps.add(HistoryGap.newBuilder()
                        .setFirstSerial(each.serial())
                        .setLastSerial(each.serial())
                        .setCause(GapCause.GAP_CAUSE_BEFORE_JOIN)
                        .build());
            }
        }
        gaps.sort(Comparator.comparingLong(gap -> backward ? -gap.getFirstSerial() : gap.getFirstSerial()));
        long next = page.nextSerial();
        if (next != 0 && next < firstSerial) {
            next = backward ? 0 : firstSerial;
        }
        return new ChannelPage(visible(page.extent()), messages, gaps, next);
    }

    FoldedHistoryResponse visible(FoldedHistoryResponse page) {
        if (firstSerial <= 1) {
            return page;
        }
        return page.toBuilder()
                .clearMessages()
                .addAllMessages(page.getMessagesList().stream()
                        .filter(folded -> folded.getMessage().getSerial() >= firstSerial)
                        .toList())
                .setBefore(page.getBefore() <= firstSerial ? 0 : page.getBefore())
                .build();
    }
}
