package dev.skein.systemtests.model.reference;

import dev.skein.client.RoomRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What one user is shown of a room with participants. */
public record RoomView(ChannelModel channel, String user) {

    /** A participant. */
    public record Person(String user, RoomRole role, long joinedSerial, boolean muted, long read) {}

    /** A room's description. */
    public record Described(
            RoomModel.Settings settings,
            int participants,
            Optional<Person> own,
            Optional<String> directWith,
            boolean blocked) {}

    /** A room in the user's list. The last message is its serial and text. */
    public record Listed(
            Described room,
            Optional<String> lastMessage,
            long unread,
            boolean markedUnread,
            long mentions,
            boolean favorite,
            boolean silenced) {}

    public boolean takesPart() {
        return room().seats().containsKey(user);
    }

    /** The changes of hidden messages are hidden too. */
    public boolean shows(long serial, Item item) {
        return room().shows(user, serial) && (item.target() == 0 || room().shows(user, item.target()));
    }

    public List<Fold.Line> lines() {
        return thread(0);
    }

    public List<Fold.Line> thread(long parent) {
        return shown(new Fold(channel, user).thread(parent));
    }

    public List<Long> pins() {
        return room().pins.stream()
                .filter(pin -> channel.hasMessage(pin) && room().shows(user, pin))
                .toList();
    }

    private List<Fold.Line> shown(List<Fold.Line> lines) {
        return lines.stream().filter(line -> room().shows(user, line.serial())).toList();
    }

    public List<Person> participants() {
        List<Person> all = new ArrayList<>();
        room().seats()
                .forEach((name, seat) -> all.add(new Person(
                        name, seat.role(), seat.joinedSerial(), room().isMuted(name), new Fold(channel, name).read())));
        return all;
    }

    /** The participants whose read marker has reached a serial. */
    public List<Person> seenBy(long serial) {
        return participants().stream().filter(each -> each.read >= serial).toList();
    }

    /** A hidden message shows no reactions. */
    public List<String> whoReacted(long serial) {
        return room().shows(user, serial) ? new Fold(channel, user).whoReacted(serial) : List.of();
    }

    /** Empty if the user may not know of the room. */
    public Optional<Described> described() {
        return room().settings()
                .filter(settings ->
                        takesPart() || (settings.open() && !room().banned().contains(user)))
                .map(settings -> new Described(
                        settings,
                        room().seats().size(),
                        participants().stream()
                                .filter(each -> each.user.equals(user))
                                .findAny(),
                        room().known().stream()
                                .filter(each -> settings.direct() && !each.equals(user))
                                .findAny(),
                        settings.direct() && room().banned().contains(user)));
    }

    /** Empty unless the user takes part. */
    public Optional<Listed> listed() {
        return described()
                .flatMap(described -> described.own.map(own -> new Listed(
                        described,
                        lines().stream().reduce((older, newer) -> newer).map(RoomView::preview),
                        unread(lines(), own)
                                .filter(line -> !line.author().equals(user))
                                .count(),
                        room().isMarkedUnread(user),
                        unread(new Fold(channel, user).withReplies(), own)
                                .filter(new Fold(channel, user)::mentions)
                                .count(),
                        room().isFavorite(user),
                        room().isSilenced(user))));
    }

    private static Stream<Fold.Line> unread(List<Fold.Line> lines, Person own) {
        return lines.stream().filter(line -> line.serial() > own.read && line.serial() >= own.joinedSerial);
    }

    /** A list leaves out the text of a last message of more than 4 KiB. */
    private static String preview(Fold.Line line) {
        return line.serial() + " " + (line.text().length() > 4 << 10 ? "" : line.text());
    }

    private RoomModel room() {
        return channel.room();
    }
}
