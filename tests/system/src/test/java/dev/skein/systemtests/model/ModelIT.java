package dev.skein.systemtests.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import dev.skein.client.Change;
import dev.skein.client.Mentions;
import dev.skein.client.RoomChange;
import dev.skein.local.process.Progress;
import dev.skein.systemtests.model.nodes.Site;
import dev.skein.systemtests.model.readers.OpenRooms;
import dev.skein.systemtests.model.reference.GroupModel;
import dev.skein.systemtests.model.reference.Policy;
import dev.skein.systemtests.model.reference.RoomModel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fixed seeds, which together have every kind of operation. {@code scripts/model} runs fresh ones. */
@Tag("slow")
class ModelIT {
    private static final Seed LONG = new Seed(31_608, 40);
    private static final Seed CHANGES = new Seed(41, 40);
    private static final Seed PARTICIPANTS = new Seed(8, 20);
    private static final Seed COMPACTION = new Seed(11, 20);
    private static final Seed LOSSES = new Seed(5, 24);
    private static final Seed SHORT = new Seed(553, 14);

    record Seed(long number, int steps) {
        List<Operation> sequence() {
            return Generator.sequence(number, steps);
        }
    }

    static List<Seed> seeds() {
        return List.of(LONG, CHANGES, PARTICIPANTS, COMPACTION, LOSSES, SHORT);
    }

    @Test
    @Tag("long")
    void everyReaderAgreesWithTheModelInALongSequence(@TempDir Path directory) throws IOException {
        run(LONG, directory, Optional.empty());
    }

    @Test
    @Tag("long")
    void everyReaderAgreesWithTheModelWhenMessagesChange(@TempDir Path directory) throws IOException {
        run(CHANGES, directory, OpenRooms.buildClient(directory.resolve("client-js")));
    }

    @Test
    @Tag("long")
    void everyReaderAgreesWithTheModelWhenARecoveryLosesWhatABackupHas(@TempDir Path directory) throws IOException {
        run(LOSSES, directory, OpenRooms.buildClient(directory.resolve("client-js")));
    }

    @Test
    @Tag("long")
    void everyUserAgreesWithTheModelWhenParticipantsChange(@TempDir Path directory) throws IOException {
        run(PARTICIPANTS, directory, Optional.empty());
    }

    @Test
    @Tag("long")
    void everyUserAgreesWithTheModelWhenRoomChangesAreCompacted(@TempDir Path directory) throws IOException {
        run(COMPACTION, directory, Optional.empty());
    }

    @Test
    @Tag("long")
    void everyReaderAgreesWithTheModelThroughARecovery(@TempDir Path directory) throws IOException {
        run(SHORT, directory, Optional.empty());
    }

    @Test
    void aRestoreToBeforeAResetKeepsTheProgressOfThatTime(@TempDir Path directory) throws IOException {
        List<Operation> steps = List.of(
                new Operation.CreateNamespace("red", 1, new Policy(0, false, 0, false, false), false, false, false),
                new Operation.CreateGroup("first", "red", "", GroupModel.Kind.ORDERED, true),
                new Operation.Publish(Site.US, "red:room.1", 2, "", 0, false),
                new Operation.Consume(Site.US, "first", false),
                new Operation.Publish(Site.US, "red:room.2", 1, "", 0, false),
                new Operation.Backup(Site.US),
                new Operation.ResetGroup("first", true),
                new Operation.Publish(Site.US, "red:room.1", 1, "", 0, false),
                new Operation.Backup(Site.US),
                new Operation.Restore("red", "red", 2, 1, false),
                new Operation.Consume(Site.US, "first", false));
        assertEquals(Optional.empty(), Trial.run(steps, directory, Optional.empty(), Progress.silent()));
    }

    @Test
    void aTenantsErasureAtItsQuotaReachesOnlyThatTenantAndItsBackup(@TempDir Path directory) throws IOException {
        List<Operation> steps = List.of(
                new Operation.CreateNamespace("red", 1, Policy.UNLIMITED, false, true, true),
                new Operation.CreateNamespace("blue", 1, Policy.UNLIMITED, false, true, false),
                new Operation.ChangeRoom(
                        Site.US, "red:room.1", "ann", true, RoomChange.create().withDescription("1")),
                new Operation.Publish(Site.US, "red:room.1", 4, "", 0, false),
                new Operation.Publish(Site.US, "blue:room.1", 4, "", 0, false),
                new Operation.Backup(Site.US),
                new Operation.AtQuota(Site.US, "red:room.1", new Operation.EraseUser(Site.GATEWAY, "ann", "red")),
                new Operation.AtQuota(
                        Site.US, "blue:room.1", new Operation.Delete(Site.US, "blue:room.1", 0, 1, false)),
                new Operation.Publish(Site.US, "red:room.1", 1, "", 0, false),
                new Operation.Backup(Site.US),
                new Operation.Restore("red", "red", 2, 1, false),
                new Operation.Restore("blue", "blue", 1, 1, false));
        assertEquals(Optional.empty(), Trial.run(steps, directory, Optional.empty(), Progress.silent()));
    }

    @Test
    void aRestoreKeepsMessagesFromBeforeRetentionByKeyWasSwitchedOn(@TempDir Path directory) throws IOException {
        List<Operation> steps = List.of(
                new Operation.CreateNamespace("red", 1, Policy.UNLIMITED, false, false, false),
                new Operation.Publish(Site.US, "red:room.1", 4, "y", 0, false),
                new Operation.SetRetention("red", new Policy(0, false, 0, false, true)),
                new Operation.Publish(Site.US, "red:room.1", 3, "x", 0, false),
                new Operation.Backup(Site.US),
                new Operation.Backup(Site.US),
                new Operation.Restore("red", "red", 2, 1, false),
                new Operation.Publish(Site.US, "red:room.1", 1, "y", 0, false));
        assertEquals(Optional.empty(), Trial.run(steps, directory, Optional.empty(), Progress.silent()));
    }

    @Test
    void anErasureWaitsForTheReplicaThatResidencyHasJustMovedAway(@TempDir Path directory) throws IOException {
        List<Operation> steps = List.of(
                new Operation.CreateNamespace("red", 1, Policy.UNLIMITED, false, false, false),
                new Operation.Publish(Site.US, "red:room.1", 2, "", 0, false),
                new Operation.Erase(),
                new Operation.SetResidency("red", true),
                new Operation.Erase());
        assertEquals(Optional.empty(), Trial.run(steps, directory, Optional.empty(), Progress.silent()));
    }

    @Test
    void participantsOutliveTheirChanges(@TempDir Path directory) throws IOException {
        String room = "red:room.1";
        List<Operation> steps = List.of(
                new Operation.CreateNamespace("red", 2, new Policy(3, false, 0, false, false), true, true, true),
                byAnn(room, RoomChange.create().withHideHistory(true)),
                new Operation.Say(Site.US, room, "ann"),
                byAnn(room, RoomChange.add("bob")),
                byAnn("red:" + RoomModel.DIRECT, RoomChange.of(RoomChange.Action.OPEN_DIRECT, "bob")),
                new Operation.Publish(Site.US, room, 4, "", 0, false),
                new Operation.ChangeMessage(Site.US, room, 0, Change.Kind.READ, "ann", false, true),
                byAnn(room, RoomChange.markUnread()),
                new Operation.ChangeMessage(Site.US, room, 1, Change.Kind.READ, "ann", false, true),
                byAnn(room, RoomChange.mute("bob", MessageSteps.hours(1))),
                new Operation.Say(Site.GATEWAY, room, "bob"),
                new Operation.Backup(Site.US),
                byAnn(room, RoomChange.ban("bob")),
                byAnn(room, RoomChange.add("cy")),
                new Operation.Backup(Site.US),
                new Operation.Restore("red", "blue", 1, 1, true),
                new Operation.Delete(Site.US, room, 0, 0, false),
                new Operation.Restart(Site.STORAGE, true),
                new Operation.Restore("red", "red", 3, 1, false),
                new Operation.BeginOutage(Site.EU_B),
                byAnn(room, RoomChange.remove("bob")),
                new Operation.Recover(),
                new Operation.EraseUser(Site.US, "bob"));
        assertEquals(Optional.empty(), Trial.run(steps, directory, Optional.empty(), Progress.timed()));
    }

    @Test
    void seenByAndWhoReactedFollowTheRoom(@TempDir Path directory) throws IOException {
        String room = "red:room.1";
        List<Operation> steps = List.of(
                new Operation.CreateNamespace("red", 1, Policy.UNLIMITED, false, true, true),
                byAnn(room, RoomChange.create()),
                byAnn(room, RoomChange.add("bob")),
                new Operation.Publish(Site.US, room, 2, "", 0, false),
                change(room, 1, Change.Kind.READ, "ann"),
                change(room, 0, Change.Kind.READ, "bob"),
                change(room, 0, Change.Kind.REACT, "ann"),
                change(room, 0, Change.Kind.REACT, "bob"),
                change(room, 0, Change.Kind.UNREACT, "ann"),
                change(room, 0, Change.Kind.REACT, "ann"),
                byAnn(room, RoomChange.update().withHideHistory(true)),
                byAnn(room, RoomChange.add("cy")),
                byAnn(room, RoomChange.remove("bob")),
                new Operation.Delete(Site.US, room, 0, 0, false));
        assertEquals(Optional.empty(), Trial.run(steps, directory, Optional.empty(), Progress.timed()));
    }

    @Test
    void aRoomOutlivesTheCompactionOfItsChanges(@TempDir Path directory) throws IOException {
        String room = "red:room.1";
        List<Operation> steps = List.of(
                new Operation.CreateNamespace("red", 1, Policy.UNLIMITED, false, true, true),
                new Operation.CreateGroup("first", "red", "", GroupModel.Kind.WEBHOOK, false),
                byAnn(room, RoomChange.create().withHideHistory(true)),
                new Operation.Publish(Site.US, room, 2, "", 0, false),
                byAnn(room, RoomChange.add("bob")),
                change(room, 0, Change.Kind.DELETE, "ann"),
                change(room, 0, Change.Kind.REACT, "ann"),
                change(room, 0, Change.Kind.UNREACT, "ann"),
                change(room, 0, Change.Kind.REACT, "ann"),
                new Operation.Backup(Site.US),
                new Operation.Compact(Site.US, "red"),
                byAnn(room, RoomChange.ban("cy")),
                new Operation.Backup(Site.US),
                new Operation.Restore("red", "blue", 2, 0, false),
                new Operation.Compact(Site.US, "blue"),
                new Operation.Restart(Site.STORAGE, true));
        assertEquals(Optional.empty(), Trial.run(steps, directory, Optional.empty(), Progress.timed()));
    }

    @Test
    void threadsMentionsPinsAndBlocksFollowTheRoomToItsDeletion(@TempDir Path directory) throws IOException {
        String room = "red:room.1";
        String direct = "red:" + RoomModel.DIRECT;
        List<Operation> steps = List.of(
                new Operation.CreateNamespace("red", 2, Policy.UNLIMITED, false, true, true),
                byAnn(room, RoomChange.create().withOpen(true)),
                byAnn(room, RoomChange.add("bob")),
                new Operation.Say(Site.US, room, "bob", false, Mentions.of("ann")),
                new Operation.Say(Site.US, room, "ann", true, Mentions.EVERYBODY),
                new Operation.Say(Site.US, room, "ann", true, Mentions.of("bob")),
                new Operation.Say(Site.US, room, "bob", true, Mentions.EVERYBODY),
                byAnn(room, RoomChange.pin(3)),
                byAnn(room, RoomChange.silenced(true)),
                change(room, 1, Change.Kind.EDIT, "ann"),
                new Operation.Backup(Site.US),
                new Operation.Restore("red", "blue", 1, 0, false),
                change(room, 0, Change.Kind.DELETE, "ann"),
                byAnn(room, RoomChange.leave()),
                new Operation.ChangeRoom(Site.US, direct, "bob", true, RoomChange.ban("ann")),
                byAnn(direct, RoomChange.of(RoomChange.Action.OPEN_DIRECT, "bob")),
                new Operation.Say(Site.US, direct, "ann"),
                byAnn(room, RoomChange.delete()),
                byAnn(room, RoomChange.create()),
                byAnn(room, RoomChange.add("bob")),
                new Operation.Backup(Site.US),
                new Operation.Restore("red", "red", 3, 0, false),
                byAnn("blue:room.1", RoomChange.handOver("bob")),
                new Operation.EraseUser(Site.US, "bob"));
        assertEquals(Optional.empty(), Trial.run(steps, directory, Optional.empty(), Progress.timed()));
    }

    private static Operation change(String room, int ago, Change.Kind kind, String user) {
        return new Operation.ChangeMessage(Site.US, room, ago, kind, user, false, true);
    }

    private static Operation byAnn(String room, RoomChange change) {
        return new Operation.ChangeRoom(Site.GATEWAY, room, "ann", true, change);
    }

    private static void run(Seed seed, Path directory, Optional<Path> clientJs) throws IOException {
        Trial.run(seed.sequence(), directory, clientJs, Progress.timed())
                .ifPresent(failure -> fail(
                        "step %d: %s; to shrink it: scripts/model --seed %d --steps %d"
                                .formatted(failure.sequence().size(), failure.text(), seed.number(), seed.steps()),
                        failure.cause()));
    }
}
