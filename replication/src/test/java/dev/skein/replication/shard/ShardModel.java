package dev.skein.replication.shard;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.wire.ChannelHash;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What a shard should do, written down plainly: everything in maps, nothing ever forgotten, the rules read off the documents. */
final class ShardModel {

    final Map<String, Channel> channels = new TreeMap<>();
    int forgotten;
    private final Map<ByteString, Producer> producers = new HashMap<>();
    private final Map<String, Place> ids = new HashMap<>();
    private ShardPolicy policy = ShardPolicy.getDefaultInstance();
    private long time;
    private long shardSerial;
    private long trimBefore;
    private int watermark;
    private int floor;
    private int withoutPostings;

    /** The runs of each entry: their channels and last serials. */
    private final List<Map<Channel, Integer>> runs = new ArrayList<>();

    /** Outcomes as text: a place per message, or the reason of the refusal. */
    List<String> apply(ShardEntry entry) {
        time = Math.max(time, entry.getTimeMs());
        if (entry.hasPolicy() && entry.getPolicy().getVersion() >= policy.getVersion()) {
            policy = entry.getPolicy();
        }
        Map<Channel, Integer> before = new HashMap<>();
        channels.values().forEach(channel -> before.put(channel, channel.all.size()));
        List<String> outcomes = new ArrayList<>();
        for (PublishSection section : entry.getSectionsList()) {
            outcomes.add(apply(section));
        }
        runs.add(new HashMap<>());
        withoutPostings += policy.getFeatureLevel() < FeatureLevel.COMBINED ? 1 : 0;
        for (Channel channel : channels.values()) {
            endEntry(channel, before.getOrDefault(channel, 0));
        }
        if (isBounded()) {
            cleanUp(entry);
            return outcomes;
        }
        trimBefore = Math.max(trimBefore, Math.min(entry.getTrimBeforeMs(), time));
        channels.values().forEach(channel -> channel.trimOlderThan(trimBefore));
        return outcomes;
    }

    private boolean isBounded() {
        return policy.getFeatureLevel() >= FeatureLevel.BOUNDED_STATE;
    }

    private void cleanUp(ShardEntry entry) {
        long budget = entry.hasCleanup() ? entry.getCleanup().getBudget() : Long.MAX_VALUE;
        trimOlderThan(Math.min(entry.getTrimBeforeMs(), time), budget);
        if (entry.hasCleanup() && policy.getFeatureLevel() >= FeatureLevel.COMBINED) {
            sweep((int) entry.getCleanup().getExpiryWatermark(), budget);
        }
        for (String name : entry.getCleanup().getTrimChannelsList()) {
            budget -= trimSurplus(channel(name), budget);
        }
        long idle = policy.getRetention().getForgetChannelsAfterMs();
        for (String name : entry.getCleanup().getForgetChannelsList()) {
            Channel channel = channel(name);
            if (idle > 0 && channel.known && channel.runEnds.isEmpty() && time - channel.lastTime >= idle) {
                channel.known = false;
                floor = Math.max(floor, channel.all.size());
                forgotten++;
            }
        }
        channels.values().forEach(this::raiseToFloor);
    }

    private void trimOlderThan(long before, long budget) {
        long left = budget;
        for (int i = 0; i < runs.size() && left > 0; i++) {
            for (Map.Entry<Channel, Integer> run : runs.get(i).entrySet()) {
                Channel channel = run.getKey();
                int end = run.getValue();
                if (end >= channel.first && channel.all.get(end - 1).place().time() < before) {
                    channel.dropRun();
                    left--;
                }
            }
        }
    }

    /** An unknown channel looks as if it had lost all serials up to the floor. */
    private void raiseToFloor(Channel channel) {
        while (!channel.known && channel.all.size() < floor) {
            channel.all.add(new Message(new Place(0, 0, 0, false), ByteString.EMPTY));
            channel.first++;
        }
    }

    private String apply(PublishSection section) {
        if (section.getProducer().isEmpty()) {
            return publish(section, 0, new ArrayList<>());
        }
        Producer producer = producers.get(section.getProducer());
        long first = section.getFirstSequence();
        List<Item> items = items(section);
        int count = items.size();
        if (producer == null && first != 1) {
            return "UNKNOWN_PRODUCER";
        }
        long last = producer == null ? 0 : producer.seen.size();
        if (first > last + 1) {
            return "SEQUENCE_GAP " + (last + 1);
        }
        if (first + Limits.PRODUCER_SEQUENCES_REMEMBERED <= last || producer != null && first <= producer.confirmed) {
            return "SEQUENCE_TOO_OLD";
        }
        List<Place> seen = new ArrayList<>();
        for (int i = 0; i < count && first + i <= last; i++) {
            Seen original = producer.seen.get((int) (first + i - 1));
            boolean same = original.channel.equals(items.get(i).channel)
                    && original.ephemeral == section.getEphemeral()
                    && original.body.equals(items.get(i).body);
            boolean sameSection = original.sectionFirst == first && original.sectionCount == count;
            if (!same || original.refusal != null && !sameSection) {
                return "SEQUENCE_REUSED";
            }
            boolean whole = section.getAtomic() || section.hasExpectedLastSerial();
            if (whole && original.sectionFirst + original.sectionCount < first + count) {
                return "SEQUENCE_REUSED";
            }
            if (original.refusal != null && i == count - 1) {
                return original.refusal;
            }
            if (original.place != null) {
                seen.add(original.place.again());
            }
        }
        if (seen.size() == count) {
            return text(seen);
        }
        if (!seen.isEmpty() && producer.seen.get((int) first - 1).refusal != null) {
            return "SEQUENCE_REUSED";
        }
        List<Place> places = new ArrayList<>(seen);
        String outcome = publish(section, seen.size(), places);
        remember(section, seen.size(), places, outcome);
        return outcome;
    }

    private void remember(PublishSection section, int from, List<Place> places, String outcome) {
        Producer producer = producers.computeIfAbsent(section.getProducer(), id -> new Producer());
        List<Item> items = items(section);
        boolean refused = places.size() < items.size();
        for (int i = from; i < items.size(); i++) {
            producer.seen.add(new Seen(
                    items.get(i).channel,
                    section.getEphemeral(),
                    items.get(i).body,
                    refused ? null : places.get(i),
                    refused ? outcome : null,
                    section.getFirstSequence() + from,
                    items.size() - from));
        }
        long confirmed = isBounded() ? Math.min(section.getConfirmedSequence(), section.getFirstSequence() - 1) : 0;
        for (Seen seen : producer.seen) {
            long end = seen.sectionFirst + seen.sectionCount - 1;
            producer.confirmed = Math.max(producer.confirmed, end <= confirmed ? end : 0);
        }
    }

    /** Adds the places of the messages from {@code from} on, or none of them. */
    private String publish(PublishSection section, int from, List<Place> places) {
        List<Item> items = items(section);
        List<Item> fresh = items.subList(from, items.size());
        long known = section.getEphemeral()
                ? 0
                : fresh.stream().filter(item -> known(item) != null).count();
        if (known < fresh.size()) {
            boolean atomic = section.getAtomic() && !section.getEphemeral();
            if (atomic && (known > 0 || repeats(fresh))) {
                return "MESSAGE_ID_CONFLICT";
            }
            int last = channel(fresh.get(0)).all.size();
            boolean isNew = section.getExpectedLastSerial() == 0 && !channel(fresh.get(0)).known;
            if (section.hasExpectedLastSerial() && section.getExpectedLastSerial() != last && !isNew) {
                return "CONDITION_FAILED " + last;
            }
        }
        for (Item item : fresh) {
            places.add(section.getEphemeral() ? new Place(channel(item).all.size(), 0, time, false) : take(item));
        }
        return text(places);
    }

    private Channel channel(Item item) {
        return channel(item.channel);
    }

    private Channel channel(String name) {
        Channel channel = channels.computeIfAbsent(name, unknown -> new Channel());
        raiseToFloor(channel);
        return channel;
    }

    private Place take(Item item) {
        Place original = known(item);
        if (original != null) {
            return original.again();
        }
        Channel channel = channel(item);
        Place place = new Place(channel.all.size() + 1, ++shardSerial, time, false);
        channel.all.add(new Message(place, item.body));
        channel.known = true;
        channel.lastTime = time;
        if (!id(item.body).isEmpty() && policy.getDedupWindowMs() > 0) {
            ids.put(item.channel + " " + id(item.body), place);
        }
        return place;
    }

    private @Nullable Place known(Item item) {
        Place place = ids.get(item.channel + " " + id(item.body));
        return place != null && time < place.time + policy.getDedupWindowMs() ? place : null;
    }

    private static List<Item> items(PublishSection section) {
        return section.getChannelsList().stream()
                .flatMap(part -> part.getMessagesList().stream().map(body -> new Item(part.getChannel(), body)))
                .toList();
    }

    private static boolean repeats(List<Item> items) {
        List<String> own = items.stream()
                .map(item -> id(item.body))
                .filter(id -> !id.isEmpty())
                .toList();
        return new HashSet<>(own).size() < own.size();
    }

    /** The entry's messages are one run; whole runs go while enough stays. */
    private void endEntry(Channel channel, int before) {
        if (channel.all.size() == before || !channel.known) {
            return;
        }
        channel.runEnds.add(channel.all.size());
        runs.get(runs.size() - 1).put(channel, channel.all.size());
        trimSurplus(channel, Long.MAX_VALUE);
    }

    private long trimSurplus(Channel channel, long budget) {
        long dropped = 0;
        long max = policy.getRetention().getMessagesPerChannel();
        long maxBytes = policy.getRetention().getBytesPerChannel();
        for (; dropped < budget && !channel.runEnds.isEmpty(); dropped++) {
            int end = channel.runEnds.get(0);
            boolean surplus =
                    max > 0 && channel.all.size() - end >= max || maxBytes > 0 && channel.bytesAfter(end) >= maxBytes;
            if (!surplus) {
                break;
            }
            channel.dropRun();
        }
        return dropped;
    }

    private static String id(ByteString body) {
        try {
            return MessageBody.parseFrom(body).getMessageId();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static String text(List<Place> places) {
        return places.toString();
    }

    /** Where a message is. */
    record Place(long serial, long shardSerial, long time, boolean duplicate) {

        Place again() {
            return new Place(serial, shardSerial, time, true);
        }

        @Override
        public String toString() {
            return serial + "/" + shardSerial + "@" + time + (duplicate ? "!" : "");
        }
    }

    /** A message of a channel. */
    record Message(Place place, ByteString body) {}

    /** A message to be published. */
    private record Item(String channel, ByteString body) {}

    /** A sequence that was consumed. */
    private record Seen(
            String channel,
            boolean ephemeral,
            ByteString body,
            @Nullable Place place,
            @Nullable String refusal,
            long sectionFirst,
            int sectionCount) {}

    private static final class Producer {
        final List<Seen> seen = new ArrayList<>();
        long confirmed;
    }

    /** A channel with all it ever got. */
    static final class Channel {
        final List<Message> all = new ArrayList<>();
        final List<Integer> runEnds = new ArrayList<>();
        int first = 1;
        boolean known;
        long lastTime;

        void dropRun() {
            first = runEnds.remove(0) + 1;
        }

        void trimOlderThan(long before) {
            while (!runEnds.isEmpty() && all.get(first - 1).place().time() < before) {
                dropRun();
            }
        }

        long bytesAfter(int end) {
            return all.subList(end, all.size()).stream()
                    .mapToLong(message -> message.body().size())
                    .sum();
        }
    }

    /** Old entries go whole and in log order, the others by the hash of each run's channel. */
    private void sweep(int proposed, long budget) {
        watermark = watermark == 0 ? Math.min(proposed, runs.size()) : watermark;
        List<Map<Channel, Integer>> expired = runs.subList(0, Math.max(0, watermark - 1));
        long left = budget;
        for (int i = 0; i < Math.min(withoutPostings, expired.size()) && left > 0; i++) {
            for (Map.Entry<Channel, Integer> run : expired.get(i).entrySet()) {
                if (run.getValue() >= run.getKey().first) {
                    run.getKey().dropRun();
                    left--;
                }
            }
        }
        if (left <= 0) {
            return;
        }
        for (String name : channels.keySet().stream()
                .sorted(Comparator.comparing(ShardModel::hash))
                .toList()) {
            Channel channel = channels.get(name);
            for (Map<Channel, Integer> entry : expired) {
                if (entry.getOrDefault(channel, 0) >= channel.first) {
                    if (left-- == 0) {
                        return;
                    }
                    channel.dropRun();
                }
            }
        }
        watermark = 0;
    }

    private static long hash(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        return Integer.toUnsignedLong(ChannelHash.checksum(bytes, 0, bytes.length));
    }
}
