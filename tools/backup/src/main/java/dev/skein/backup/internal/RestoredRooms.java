package dev.skein.backup.internal;

import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Chooses the rooms and participants that a source shard restores. Like deletions, changes from after the restored time
 * hold, so that a restore lets no removed user back in. If removals are undone, a room is as the last increment before
 * that time has it, except for what {@link LateChanges} have changed. Erased users stay out in any case.
 */
record RestoredRooms(RestorePlan.Shard plan, ErasedUsers erased, LateChanges late, WithheldMessages withheld) {

    /** Passes on a record without its room. One that has only participants is left out. */
    static void withoutRoom(ChannelState channel, Consumer<ChannelState> target) {
        if (channel.getParticipantsCount() == 0) {
            target.accept(channel.hasRoom() ? channel.toBuilder().clearRoom().build() : channel);
        }
    }

    /** Passes on records that have only a room or its participants. A shard keeps the first settings that it gets. */
    void forEach(Consumer<ChannelState> target) {
        ShardFile newest = plan.last();
        Set<String> earlier = new HashSet<>();
        if (late.hasIncompleteRooms()) {
            copy(newest, late::keepsLaterSettings, (channel, user) -> Optional.empty(), target);
        }
        if (!plan.hasLaterRemovals()) {
            plan.settled()
                    .filter(file -> !file.equals(newest))
                    .ifPresent(file -> copy(
                            file,
                            channel -> true,
                            (channel, user) -> late.changesParticipant(channel, user.getUser())
                                    ? Optional.empty()
                                    : Optional.of(user),
                            part -> {
                                earlier.add(part.getChannel());
                                target.accept(part);
                            }));
        }
        copy(
                newest,
                channel -> !earlier.contains(channel),
                (channel, user) -> earlier.contains(channel) ? late.applying(channel, user) : Optional.of(user),
                target);
    }

    /** Below feature level 9, only the change that set a description names its author. */
    private RoomRecord withoutErasedDescription(String channel, RoomRecord room) {
        boolean isErased = room.getDescribedBy().isEmpty()
                ? withheld.hasDescription(channel, room.getDescription())
                : erased.isErased(room.getDescribedBy(), room.getDescribedMs(), room.getDescribedMs());
        return isErased
                ? room.toBuilder()
                        .clearDescription()
                        .clearDescribedBy()
                        .clearDescribedMs()
                        .build()
                : room;
    }

    /** The file reflects the erasures before this time. A forced recovery may have lost any since the user joined. */
    private long sinceMillis(ShardFile file, ParticipantRecord participant) {
        return plan.mayLackErasures(file) && participant.getJoinedMs() != 0
                ? participant.getJoinedMs()
                : file.record().getTimeMs();
    }

    private void copy(
            ShardFile file,
            Predicate<String> rooms,
            BiFunction<String, ParticipantRecord, Optional<ParticipantRecord>> participants,
            Consumer<ChannelState> target) {
        file.forEachChannel(channel -> {
            ChannelState.Builder part = ChannelState.newBuilder().setChannel(channel.getChannel());
            if (channel.hasRoom() && rooms.test(channel.getChannel())) {
                part.setRoom(withoutErasedDescription(
                        channel.getChannel(), late.withSettings(channel.getChannel(), channel.getRoom())));
            }
            channel.getParticipantsList().stream()
                    .flatMap(each -> participants.apply(channel.getChannel(), each).stream())
                    .filter(each -> !erased.isErased(each.getUser(), each.getJoinedMs(), sinceMillis(file, each)))
                    .forEach(part::addParticipants);
            if (part.hasRoom() || part.getParticipantsCount() > 0) {
                target.accept(part.build());
            }
        });
    }
}
