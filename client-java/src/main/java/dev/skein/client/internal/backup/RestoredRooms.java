package dev.skein.client.internal.backup;

import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.proto.replication.v1.ChannelState;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Chooses the rooms and participants that a source shard restores. Like deletions, changes from after the restored time
 * hold, so that a restore lets no removed user back in. If removals are undone, a room is as the last increment before
 * that time has it.
 */
final class RestoredRooms {

    private RestoredRooms() {}

    /** Passes on a record without its room. One that has only participants is left out. */
    static void withoutRoom(ChannelState channel, Consumer<ChannelState> target) {
        if (channel.getParticipantsCount() == 0) {
            target.accept(channel.hasRoom() ? channel.toBuilder().clearRoom().build() : channel);
        }
    }

    /** Passes on records that have only a room or its participants. */
    static void forEach(RestorePlan.Shard plan, Consumer<ChannelState> target) {
        ShardFile newest = plan.recovery().map(EpochChange::after).orElse(plan.last());
        Set<String> earlier = new HashSet<>();
        if (!plan.hasLaterRemovals()) {
            plan.settled()
                    .filter(file -> !file.equals(newest))
                    .ifPresent(file -> file.forEachChannel(channel -> {
                        if (onlyRoom(channel, target)) {
                            earlier.add(channel.getChannel());
                        }
                    }));
        }
        newest.forEachChannel(channel -> {
            if (!earlier.contains(channel.getChannel())) {
                onlyRoom(channel, target);
            }
        });
    }

    private static boolean onlyRoom(ChannelState channel, Consumer<ChannelState> target) {
        ChannelState.Builder part = ChannelState.newBuilder()
                .setChannel(channel.getChannel())
                .addAllParticipants(channel.getParticipantsList());
        boolean has = channel.hasRoom() || channel.getParticipantsCount() > 0;
        if (has) {
            target.accept((channel.hasRoom() ? part.setRoom(channel.getRoom()) : part).build());
        }
        return has;
    }
}
