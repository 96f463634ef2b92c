package dev.skein.systemtests.model.readers;

import dev.skein.client.Message;
import dev.skein.systemtests.model.reference.Model;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** A message as a reader has received it. */
public record Seen(String channel, long serial, String payload) {

    /** The gateway sends an empty object for a change without a payload, and the fields of a room change. */
    public Seen {
        payload = payload.isEmpty() || payload.startsWith("{\"action\":") ? "{}" : payload;
    }

    public static Seen of(Message message) {
        return new Seen(message.channel(), message.serial(), message.text());
    }

    public static Seen of(Model.Placed message) {
        return new Seen(message.channel(), message.serial(), message.item().payload());
    }

    public static List<Seen> all(List<Model.Placed> messages) {
        return messages.stream().map(Seen::of).toList();
    }

    static List<Seen> withoutLingering(List<Seen> messages, Model model) {
        return messages.stream()
                .filter(each -> !model.mayLinger(each.channel, each.serial))
                .toList();
    }

    /** Groups messages by channel, and keeps the order within each. */
    public static List<Seen> byChannel(Collection<Seen> messages) {
        return messages.stream().sorted(Comparator.comparing(Seen::channel)).toList();
    }

    @Override
    public String toString() {
        return channel + "/" + serial + "=" + payload;
    }
}
