package dev.skein.replication.shard;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ConsumerAdvance;
import dev.skein.proto.replication.v1.ConsumerCommand;
import dev.skein.proto.replication.v1.ConsumerDrop;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.proto.replication.v1.ConsumerStart;
import dev.skein.proto.replication.v1.LetterLineage;
import dev.skein.proto.replication.v1.LetterOrigin;
import dev.skein.proto.replication.v1.LetterRef;
import dev.skein.proto.replication.v1.LetterWatch;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.replication.shard.change.GoneQueue;
import dev.skein.replication.store.InMemoryShardStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Adds deletions, keys, changes, group progress and dead letters to {@link RandomEntries}, as far as the feature level
 * allows. It applies each entry to a shard of its own, so that most commands name messages that exist.
 */
final class RandomCommands {
    private static final List<String> KINDS =
            List.of("edit", "append", "delete", "react", "react", "react", "unreact", "read");
    private static final String DEAD = "default:dead";

    private final Random random;
    private final List<String> channels;
    private final TestShard shard = new TestShard(new InMemoryShardStore());
    private final GoneQueue gone = new GoneQueue();
    private final GoneQueue obsolete = GoneQueue.ofObsolete();
    private final List<LetterWatch> watches = new ArrayList<>();
    private long epochs;

    RandomCommands(Random random, List<String> channels) {
        this.random = random;
        this.channels = channels;
    }

    /** Gives a new message an author, and some a key or a time to live. */
    void describe(MessageBody.Builder body) {
        if (hasLevel(FeatureLevel.DELETION)) {
            body.setUser(user())
                    .setKey(random.nextInt(3) > 0 ? "k" + random.nextInt(5) : "")
                    .setTtlMs(random.nextInt(6) == 0 ? 1 + random.nextInt(200) : 0);
        }
    }

    /** Completes the next entry. */
    ShardEntry complete(ShardEntry.Builder entry) {
        if (shard.machine.policy().getChanges()) {
            addChanges(entry);
        }
        if (hasLevel(FeatureLevel.CONSUMER_GROUPS) && random.nextInt(5) == 0) {
            entry.addConsumers(consumerCommand());
        }
        int choice = random.nextInt(100);
        if (choice < 8 && hasLevel(FeatureLevel.DELETION)) {
            entry.setRemoval(removal());
        } else if (choice < 20 && hasLevel(FeatureLevel.COMBINED)) {
            addLetter(entry);
        } else if (choice == 20 && hasLevel(FeatureLevel.DELETION)) {
            entry.setNewEpoch(100 + ++epochs);
            if (hasLevel(FeatureLevel.CROWDS)) {
                entry.getRecoveryBuilder()
                        .setEpoch(entry.getNewEpoch())
                        .setTimeMs(shard.now)
                        .setKeptUntilMs(shard.now - 1);
            }
        }
        if (hasLevel(FeatureLevel.CROWDS)) {
            addLimits(entry);
        }
        ShardEntry complete = entry.build();
        long index = shard.machine.appliedIndex() + 1;
        shard.log.put(index, complete.toByteString());
        shard.applyLogged(index);
        return complete;
    }

    private void addLimits(ShardEntry.Builder entry) {
        if (entry.hasPolicy()) {
            entry.getPolicyBuilder().setCompactAfterMs(random.nextInt(4) == 0 ? 0 : 100);
        }
        if (entry.hasCleanup()) {
            long horizon = Math.max(0, entry.getTimeMs() - 100);
            entry.getCleanupBuilder()
                    .addAllObsolete(shard.machine.housekeeping().gone(obsolete, horizon));
        }
        if (random.nextInt(4) == 0) {
            entry.addSections(section(pick(channels), ChangingShard.message(user(), "slow"))
                    .setPauseMs(1 + random.nextInt(500))
                    .setOnlyRetry(random.nextInt(5) == 0));
        }
    }

    private void addChanges(ShardEntry.Builder entry) {
        for (int i = random.nextInt(4); i > 0; i--) {
            String channel = pick(channels);
            MessageBody.Builder body = ChangingShard.change(user(), pick(KINDS), recent(channel), "x" + i % 2);
            body.getChangeBuilder().setModerator(random.nextBoolean());
            entry.addSections(section(channel, body));
        }
        if (hasLevel(FeatureLevel.SAFE_DEFAULTS)) {
            addConversation(entry);
        }
        if (entry.hasCleanup()) {
            entry.getCleanupBuilder().addAllGone(shard.machine.housekeeping().gone(gone, entry.getTimeMs()));
        }
    }

    /** A reply, a mention, an edit that changes the mentions, or an imported message. */
    private void addConversation(ShardEntry.Builder entry) {
        String channel = pick(channels);
        MessageBody.Builder body = ChangingShard.message(user(), "talk");
        switch (random.nextInt(10)) {
            case 0, 1 -> body.setThread(recent(channel));
            case 2 -> body.setThread(recent(channel)).addMentions(user());
            case 3 -> body.setMentionsEverybody(true);
            case 4 -> {
                body = ChangingShard.change(user(), "edit", recent(channel), "x")
                        .addMentions(user());
                body.getChangeBuilder().setModerator(true);
            }
            case 5 -> {
                channel = "default:imported";
                body.setTimeMs(entry.getTimeMs() - 500).setThread(random.nextInt(2));
            }
            default -> {
                return;
            }
        }
        entry.addSections(section(channel, body));
    }

    private Removal.Builder removal() {
        String channel = pick(channels);
        long serial = recent(channel);
        boolean purge = random.nextInt(5) == 0;
        return Removal.newBuilder()
                .setChannel(channel)
                .setFirstSerial(purge ? 1 : serial)
                .setLastSerial(serial + random.nextInt(4))
                .setRequestId(ByteString.copyFromUtf8("r" + random.nextInt(200)));
    }

    private ConsumerCommand.Builder consumerCommand() {
        String group = "g" + random.nextInt(2);
        long version = shard.machine.appliedIndex();
        ConsumerProgress header = shard.machine.consumers().headers().get(group);
        ConsumerCommand.Builder command = ConsumerCommand.newBuilder().setGroup(group);
        if (header == null) {
            return command.setStart(ConsumerStart.newBuilder()
                    .setGeneration(version)
                    .setDefinitionsVersion(version)
                    .setPattern("default:c*"));
        }
        if (random.nextInt(6) == 0) {
            return command.setDrop(ConsumerDrop.newBuilder().setDefinitionsVersion(version));
        }
        String channel = pick(channels);
        return command.setAdvance(ConsumerAdvance.newBuilder()
                .setGeneration(header.getGeneration())
                .setExpectedVersion(header.getVersion())
                .setVersion(header.getVersion() + 1)
                .addPuts(ChannelProgress.newBuilder().setChannel(channel).setDoneThrough(recent(channel))));
    }

    /** Watches a message, or publishes, retracts or expires the letter of one that is watched. */
    private void addLetter(ShardEntry.Builder entry) {
        if (watches.isEmpty() || random.nextInt(3) == 0) {
            watches.add(watch(entry.getTimeMs()));
            entry.getLettersBuilder().addWatch(watches.get(watches.size() - 1));
            return;
        }
        LetterWatch watch = watches.get(Math.max(0, watches.size() - 1 - random.nextInt(2)));
        switch (random.nextInt(7)) {
            case 0 -> entry.getLettersBuilder().addRetract(watch);
            case 1 -> entry.getLettersBuilder().setExpire(true);
            case 2 -> entry.getLettersBuilder().addUnwatch(watch);
            default -> entry.addSections(letter(watch, entry.getTimeMs() + random.nextInt(300)));
        }
    }

    private LetterWatch watch(long timeMillis) {
        String channel = pick(channels);
        ByteString id = LetterFormat.id(LetterFormat.hash(ByteString.copyFromUtf8("letter" + watches.size())));
        return LetterWatch.newBuilder()
                .setOrigin(LetterOrigin.newBuilder()
                        .setChannel(channel)
                        .setSerial(recent(channel))
                        .setTimeMs(timeMillis))
                .setLetter(LetterRef.newBuilder().setChannel(DEAD).setId(id))
                .build();
    }

    private static PublishSection.Builder letter(LetterWatch watch, long expiresMillis) {
        LetterLineage lineage = LetterLineage.newBuilder()
                .addOrigins(watch.getOrigin())
                .setExpiresMs(expiresMillis)
                .build();
        return section(DEAD, MessageBody.newBuilder().addHeaders(LetterFormat.header(lineage)))
                .setProducer(watch.getLetter().getId())
                .setFirstSequence(1);
    }

    private static PublishSection.Builder section(String channel, MessageBody.Builder body) {
        return PublishSection.newBuilder()
                .addChannels(SectionChannel.newBuilder()
                        .setChannel(channel)
                        .addMessages(body.build().toByteString()));
    }

    private long recent(String channel) {
        return Math.max(1, shard.machine.extent(channel).lastSerial() - random.nextInt(8));
    }

    private boolean hasLevel(int level) {
        return shard.machine.featureLevel() >= level;
    }

    private String user() {
        return "u" + random.nextInt(3);
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
