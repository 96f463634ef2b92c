package dev.skein.replication.shard;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.proto.replication.v1.Cleanup;
import dev.skein.proto.replication.v1.PresenceChange;
import dev.skein.proto.replication.v1.PresenceEnter;
import dev.skein.proto.replication.v1.PresenceLeave;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Entries full of retries, duplicates, conditions and trims, from few names so that they meet. */
public final class RandomEntries {

    private static final int CHANNELS = 3;
    private static final int PRODUCERS = 3;
    private static final int HOLDERS = 4;

    private final Random random;
    private final long[] nextSequence = new long[PRODUCERS];
    private final List<PublishSection> sent = new ArrayList<>();
    private long time = 1_000;
    private long presenceSequence;
    private int text;
    private int policies = 1;

    /** From which entry on, counted from 1, each feature level is in force. */
    private final NavigableMap<Integer, Integer> levels = new TreeMap<>();

    private final Feature feature;
    private @Nullable RandomCommands commands;
    private int entries;

    /** A namespace cannot have both. */
    private enum Feature {
        NONE,
        KEYS,
        CHANGES
    }

    private RandomEntries(long seed, int level) {
        random = new Random(seed);
        feature = Feature.values()[Math.floorMod(seed, Feature.values().length)];
        commands = new RandomCommands(
                random,
                IntStream.range(0, CHANNELS).mapToObj(i -> "default:c" + i).toList());
        levels.put(1, level);
    }

    /** At the shipped level. */
    public RandomEntries(long seed) {
        this(seed, FeatureLevel.SUPPORTED);
    }

    public static RandomEntries atLevel(long seed, int level) {
        return new RandomEntries(seed, level);
    }

    /** From level 1 through levels 2 and 6 to a last one, which has the second half of so many entries. */
    public static RandomEntries upgrading(long seed, int entries, int lastLevel) {
        RandomEntries upgrading = atLevel(seed, FeatureLevel.INITIAL);
        upgrading.levels.put(entries / 6, FeatureLevel.BOUNDED_STATE);
        upgrading.levels.put(entries / 3, FeatureLevel.CONSUMER_GROUPS);
        upgrading.levels.put(entries / 2, lastLevel);
        return upgrading;
    }

    /** Of five seeds, two run the shipped level, one each levels 1 and 6, and one upgrades within so many entries. */
    public static RandomEntries ofAnyLevel(long seed, int entries) {
        return switch (Math.floorMod(seed, 5)) {
            case 0 -> atLevel(seed, FeatureLevel.INITIAL);
            case 1 -> atLevel(seed, FeatureLevel.CONSUMER_GROUPS);
            case 2 -> upgrading(seed, Math.max(12, entries), FeatureLevel.SUPPORTED);
            default -> new RandomEntries(seed);
        };
    }

    /** Leaves out the {@link RandomCommands}, which {@link ShardModel} does not know. */
    RandomEntries withoutCommands() {
        commands = null;
        return this;
    }

    private boolean hasLevel(int level) {
        return levels.floorEntry(Math.max(1, entries)).getValue() >= level;
    }

    public ShardEntry next() {
        time += random.nextInt(10) - 1;
        if (random.nextInt(200) == 0) {
            time += 5_000;
        }
        ShardEntry.Builder entry = ShardEntry.newBuilder().setTimeMs(time);
        for (int i = random.nextInt(4); i > 0; i--) {
            entry.addSections(section());
        }
        if (hasRooms() && random.nextInt(3) == 0) {
            entry.addSections(roomChange());
        }
        if (random.nextInt(15) == 0) {
            entry.setTrimBeforeMs(time - random.nextInt(300));
        }
        if (levels.containsKey(++entries) || random.nextInt(60) == 0) {
            entry.setPolicy(policy());
        }
        if (hasLevel(FeatureLevel.BOUNDED_STATE) && random.nextInt(4) == 0) {
            entry.setCleanup(cleanup());
            if (random.nextInt(3) == 0) {
                entry.setTrimBeforeMs(time);
            }
        }
        for (int i = random.nextInt(3) - 1; i > 0; i--) {
            entry.addPresence(presence());
        }
        return commands == null ? entry.build() : commands.complete(entry);
    }

    private boolean hasRooms() {
        return commands != null && feature == Feature.CHANGES && levels.get(1) >= FeatureLevel.CROWDS;
    }

    /** Any action, allowed or not. */
    private PublishSection.Builder roomChange() {
        MessageBody.Builder body = MessageBody.newBuilder().setUser("u" + random.nextInt(3));
        body.getChangeBuilder()
                .setKind(ChangeKind.CHANGE_KIND_ROOM)
                .getRoomBuilder()
                .setActionValue(random.nextInt(RoomAction.values().length))
                .setUser("u" + random.nextInt(3))
                .setRoleValue(1 + random.nextInt(3))
                .setMuteMs(random.nextInt(100));
        return PublishSection.newBuilder()
                .setByUser(random.nextInt(3) == 0)
                .addChannels(SectionChannel.newBuilder()
                        .setChannel("default:c" + random.nextInt(CHANNELS))
                        .addMessages(body.build().toByteString()));
    }

    private Cleanup cleanup() {
        Cleanup.Builder cleanup = Cleanup.newBuilder().setBudget(random.nextInt(40));
        for (int i = random.nextInt(3); i > 0; i--) {
            cleanup.addTrimChannels("default:c" + random.nextInt(CHANNELS));
            cleanup.addForgetChannels("default:c" + random.nextInt(CHANNELS));
        }
        if (hasLevel(FeatureLevel.COMBINED) && random.nextBoolean()) {
            cleanup.setExpiryWatermark(Math.max(0, entries - random.nextInt(20)))
                    .setBudget(random.nextInt(8));
        }
        return cleanup.build();
    }

    /** Of few holders and members, often late, unknown or ending. */
    private PresenceChange presence() {
        int holder = random.nextInt(HOLDERS);
        PresenceChange.Builder change = PresenceChange.newBuilder()
                .setHolder(ByteString.copyFrom(
                        new byte[] {0, 0, 0, 0, 0, 0, 0, (byte) (holder % 2), 0, 0, 0, 0, 0, 0, 0, (byte) holder}))
                .setSequence(random.nextInt(10) == 0 ? 1 : ++presenceSequence)
                .setBegins(random.nextInt(3) == 0);
        for (int i = random.nextInt(5); i > 0; i--) {
            change.addEnters(PresenceEnter.newBuilder()
                    .setChannel("default:c" + random.nextInt(CHANNELS))
                    .setClient("m" + random.nextInt(6))
                    .setUser("u" + random.nextInt(3))
                    .setInfo(ByteString.copyFromUtf8("i" + random.nextInt(2))));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            change.addLeaves(PresenceLeave.newBuilder()
                    .setChannel("default:c" + random.nextInt(CHANNELS))
                    .setClient("m" + random.nextInt(6)));
        }
        if (random.nextInt(8) == 0) {
            change.setEndsMembersMax(1 + random.nextInt(3));
        }
        return change.build();
    }

    private PublishSection section() {
        PublishSection section = sent.isEmpty() || random.nextInt(10) < 6 ? fresh() : retry();
        sent.add(section);
        if (sent.size() > 30) {
            sent.remove(0);
        }
        return section;
    }

    /** Often the same again, sometimes cut or marked differently. */
    private PublishSection retry() {
        PublishSection.Builder section = sent.get(random.nextInt(sent.size())).toBuilder();
        int change = random.nextInt(10);
        SectionChannel.Builder part = section.getChannelsBuilder(0);
        if (change == 0 && count(section) > 1) {
            dropFirst(section);
        } else if (change == 1) {
            section.getChannelsBuilder(section.getChannelsCount() - 1).addMessages(message());
        } else if (change == 2 && section.getChannelsCount() == 1) {
            section.setAtomic(!section.getAtomic());
        } else if (change == 3) {
            part.setMessages(0, message());
        } else if (change == 4 && isPlain(section)) {
            section.addChannels(part());
        }
        return section.build();
    }

    private static void dropFirst(PublishSection.Builder section) {
        SectionChannel part = section.getChannels(0);
        if (part.getMessagesCount() == 1) {
            section.removeChannels(0);
        } else {
            List<ByteString> rest = List.copyOf(part.getMessagesList()).subList(1, part.getMessagesCount());
            section.setChannels(
                    0, SectionChannel.newBuilder().setChannel(part.getChannel()).addAllMessages(rest));
        }
        if (!section.getProducer().isEmpty()) {
            section.setFirstSequence(section.getFirstSequence() + 1);
        }
    }

    private static int count(PublishSection.Builder section) {
        return section.getChannelsList().stream()
                .mapToInt(SectionChannel::getMessagesCount)
                .sum();
    }

    private static boolean isPlain(PublishSection.Builder section) {
        return !section.getAtomic() && !section.getEphemeral() && !section.hasExpectedLastSerial();
    }

    private PublishSection fresh() {
        PublishSection.Builder section = PublishSection.newBuilder().addChannels(part());
        section.setAtomic(random.nextInt(5) == 0).setEphemeral(random.nextInt(8) == 0);
        if (random.nextInt(6) == 0) {
            section.setExpectedLastSerial(random.nextInt(40));
        }
        if (isPlain(section) && random.nextInt(2) == 0) {
            for (int i = 1 + random.nextInt(3); i > 0; i--) {
                section.addChannels(part());
            }
        }
        if (random.nextInt(4) > 0) {
            number(section, random.nextInt(PRODUCERS));
        }
        return section.build();
    }

    private void number(PublishSection.Builder section, int producer) {
        section.setProducer(TestShard.producer(producer));
        int mistake = random.nextInt(20) == 0 ? random.nextInt(3) - 1 : 0;
        section.setFirstSequence(Math.max(1, nextSequence[producer] + 1 + mistake));
        if (levels.lastEntry().getValue() > FeatureLevel.INITIAL && random.nextInt(3) == 0) {
            section.setConfirmedSequence(Math.max(0, nextSequence[producer] + 2 - random.nextInt(12)));
        }
        nextSequence[producer] += count(section);
        if (random.nextInt(30) == 0) {
            nextSequence[producer] = random.nextInt(20);
        }
    }

    private SectionChannel.Builder part() {
        SectionChannel.Builder part = SectionChannel.newBuilder().setChannel("default:c" + random.nextInt(CHANNELS));
        for (int i = 1 + random.nextInt(3); i > 0; i--) {
            part.addMessages(message());
        }
        return part;
    }

    private ByteString message() {
        MessageBody.Builder body = MessageBody.newBuilder().setPayload(ByteString.copyFromUtf8("t" + text++));
        if (random.nextInt(3) == 0) {
            body.setMessageId("id" + random.nextInt(25));
        }
        if (commands != null) {
            commands.describe(body);
        }
        return body.build().toByteString();
    }

    private ShardPolicy policy() {
        // The window only shrinks: what was forgotten under a short window doesn't come back with a longer one.
        ShardPolicy.Builder policy =
                ShardPolicy.newBuilder().setVersion(policies).setEpoch(7).setDedupWindowMs(400 / policies);
        policies++;
        if (hasLevel(FeatureLevel.BOUNDED_STATE)) {
            policy.setFeatureLevel(levels.floorEntry(entries).getValue());
            policy.getRetentionBuilder().setForgetChannelsAfterMs(random.nextInt(3) * 4);
        }
        if (hasRooms()) {
            policy.setUserRoomsMax(CHANNELS - 1);
        }
        if (commands != null) {
            policy.setChanges(feature == Feature.CHANGES && hasLevel(FeatureLevel.COMBINED));
            policy.getRetentionBuilder().setLatestPerKey(feature == Feature.KEYS && hasLevel(FeatureLevel.DELETION));
        }
        policy.getPresenceBuilder().setEnabled(random.nextInt(5) > 0).setMembersMax(4);
        policy.getRetentionBuilder()
                .setMessagesPerChannel(random.nextInt(3) * 20)
                .setBytesPerChannel(random.nextInt(3) * 200);
        return policy.build();
    }
}
