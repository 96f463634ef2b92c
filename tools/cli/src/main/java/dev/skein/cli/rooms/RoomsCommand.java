package dev.skein.cli.rooms;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.options.CommandGroup;
import dev.skein.cli.options.Confirmation;
import dev.skein.client.BlockingClient;
import dev.skein.client.ListedRoom;
import dev.skein.client.Participant;
import dev.skein.client.ParticipantPage;
import dev.skein.client.ParticipantQuery;
import dev.skein.client.Reason;
import dev.skein.client.Room;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomPage;
import dev.skein.client.RoomQuery;
import dev.skein.client.RoomRole;
import dev.skein.client.Rooms;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.core.text.Durations;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates, shows and changes rooms and their participants. */
@Command(
        name = "rooms",
        description = "Creates, shows and changes rooms and their participants.",
        synopsisSubcommandLabel = "COMMAND")
public final class RoomsCommand extends CommandGroup {
    private static final String ROLES = "member, moderator or owner";
    private static final String USER = "The user.";
    private static final String USERS = "The users, in order. The first failure ends the command.";

    @Command(name = "create", description = "Creates a room. The user of --as or of the token becomes its owner.")
    void create(@Mixin ClusterOptions cluster, @Mixin RoomTarget room, @Mixin RoomSettings settings) {
        room.change(cluster, List.of(settings.over(RoomChange.create())));
    }

    @Command(name = "describe", description = "Prints a room's settings and its number of participants.")
    void describe(@Mixin ClusterOptions cluster, @Mixin RoomTarget room) {
        RoomFormat.printRoom(cluster.output(), room.describe(cluster));
    }

    @Command(name = "update", description = "Changes the given settings of a room, and keeps all others.")
    void update(@Mixin ClusterOptions cluster, @Mixin RoomTarget room, @Mixin RoomSettings settings) {
        RoomChange change = settings.over(RoomChange.update());
        Checks.check(
                !change.equals(RoomChange.update()),
                "settings",
                "none",
                "at least one, such as --open or --description");
        room.change(cluster, List.of(change));
    }

    @Command(name = "delete", description = "Deletes a room with its messages and participants, and frees its name.")
    void delete(@Mixin ClusterOptions cluster, @Mixin RoomTarget room, @Mixin Confirmation confirmation) {
        Room found = room.describe(cluster);
        confirmation.require(
                List.of(found.channel() + ": participants: " + found.participants()),
                "Delete this room and all its messages?");
        room.change(cluster, List.of(RoomChange.delete()));
    }

    @Command(name = "list", description = "Prints all of a user's rooms, by latest activity.")
    void list(
            @Mixin ClusterOptions cluster,
            @Parameters(index = "0", paramLabel = "NAMESPACE", description = "A namespace with participants.")
                    String namespace,
            @Parameters(index = "1", arity = "0..1", paramLabel = "USER", description = "Default: that of the token.")
                    @Nullable
                    String user) {
        List<ListedRoom> all = new ArrayList<>();
        boolean partial = false;
        try (SkeinClient client = cluster.connect()) {
            Rooms rooms = user == null ? client.rooms() : client.rooms().forUser(user);
            var next = Optional.of(
                    RoomQuery.of(namespace).withLimit(Limits.ROOM_PAGE_MAX).fromLeaders());
            while (next.isPresent()) {
                RoomPage page = BlockingClient.await(rooms.list(next.get()));
                all.addAll(page.rooms());
                partial |= page.partial();
                next = page.next();
            }
        } catch (SkeinException refused) {
            // Only the node knows whether the credential is a user's.
            boolean lacksUser = (user == null || user.isEmpty()) && refused.reason() == Reason.INVALID_ARGUMENT;
            Checks.check(!lacksUser, "USER", "none given", "a user's name after NAMESPACE, or a user's --token");
            throw refused;
        }
        RoomFormat.printRooms(cluster.output(), all);
        if (partial) {
            throw new IllegalStateException("a shard is unavailable, so rooms may be missing; see skein status");
        }
    }

    @Command(name = "participants", description = "Prints all participants of a room, by name.")
    void participants(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "CHANNEL", description = RoomTarget.CHANNEL) String channel,
            @Option(names = "--seen", paramLabel = "SERIAL", description = "Only those who have read this message.")
                    long seen,
            @Option(names = "--banned", description = "Print the banned users instead.") boolean banned) {
        Checks.check(seen >= 0, "--seen", seen, "a serial");
        Checks.check(seen == 0 || !banned, "--seen, --banned", "both given", "one of them");
        List<Participant> all = new ArrayList<>();
        try (SkeinClient client = cluster.connect()) {
            var next = Optional.of(new ParticipantQuery(channel, "", Limits.HISTORY_PAGE_MAX, seen, banned));
            while (next.isPresent()) {
                ParticipantPage page = BlockingClient.await(client.rooms().participants(next.get()));
                all.addAll(page.participants());
                next = page.next();
            }
        }
        RoomFormat.printParticipants(cluster.output(), all);
    }

    @Command(name = "add", description = "Makes users participants. Those who already are keep their roles.")
    void add(
            @Mixin ClusterOptions cluster,
            @Mixin RoomTarget room,
            @Parameters(index = "1..*", arity = "1..*", paramLabel = "USER", description = USERS) List<String> users,
            @Option(
                            names = "--role",
                            paramLabel = "ROLE",
                            defaultValue = "member",
                            description = ROLES + ". Default: member.")
                    String role) {
        room.change(
                cluster,
                users.stream()
                        .map(user -> RoomChange.add(user, role("--role", role)))
                        .toList());
    }

    @Command(name = "remove", description = "Removes participants. They can join an open room again.")
    void remove(
            @Mixin ClusterOptions cluster,
            @Mixin RoomTarget room,
            @Parameters(index = "1..*", arity = "1..*", paramLabel = "USER", description = USERS) List<String> users) {
        room.change(cluster, users.stream().map(RoomChange::remove).toList());
    }

    @Command(name = "set-role", description = "Gives a participant another role.")
    void setRole(
            @Mixin ClusterOptions cluster,
            @Mixin RoomTarget room,
            @Parameters(index = "1", paramLabel = "USER", description = USER) String user,
            @Parameters(index = "2", paramLabel = "ROLE", description = ROLES + ".") String role) {
        room.change(cluster, List.of(RoomChange.setRole(user, role("ROLE", role))));
    }

    @Command(name = "mute", description = "Keeps a participant from writing for a time.")
    void mute(
            @Mixin ClusterOptions cluster,
            @Mixin RoomTarget room,
            @Parameters(index = "1", paramLabel = "USER", description = USER) String user,
            @Parameters(index = "2", paramLabel = "DURATION", description = "Such as 10m, at most 365d; 0 ends a mute.")
                    String duration) {
        room.change(cluster, List.of(RoomChange.mute(user, Durations.parseLimit("DURATION", duration))));
    }

    @Command(name = "ban", description = "Removes a user, who cannot return or be added until the ban is lifted.")
    void ban(
            @Mixin ClusterOptions cluster,
            @Mixin RoomTarget room,
            @Parameters(index = "1", paramLabel = "USER", description = USER) String user) {
        room.change(cluster, List.of(RoomChange.ban(user)));
    }

    @Command(name = "unban", description = "Lifts a ban. It does not add the user.")
    void unban(
            @Mixin ClusterOptions cluster,
            @Mixin RoomTarget room,
            @Parameters(index = "1", paramLabel = "USER", description = USER) String user) {
        room.change(cluster, List.of(RoomChange.unban(user)));
    }

    private static RoomRole role(String name, String word) {
        return Stream.of(RoomRole.values())
                .filter(role -> role != RoomRole.NONE && role.name().equalsIgnoreCase(word))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(Checks.text(name, word, ROLES)));
    }
}
