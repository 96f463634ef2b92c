package dev.skein.replication.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.ShardExport;
import dev.skein.replication.shard.ChannelBacklog;
import dev.skein.replication.shard.CommandOutcome;
import dev.skein.replication.shard.ImportEntries;
import dev.skein.replication.shard.TestShard;
import dev.skein.replication.shard.row.Keys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;

/**
 * One seeded schedule of publishes, deletions, recoveries and restores on three replicas that lag, crash, copy snapshots
 * and erase at their own pace. Replica 0 applies every entry at once, and stands for the leader.
 */
final class DeletionWorld implements TimeSource {

    private static final long AGE_MILLIS = 20_000;

    private final Random random;
    private final Path directory;
    private final ShardPolicy policy;
    private final List<ExpectedChannel> channels = List.of(
            new ExpectedChannel("default:a"), new ExpectedChannel("default:b"), new ExpectedChannel("default:c"));
    private final List<ByteString> committed = new ArrayList<>();
    private final List<ErasingReplica> replicas = new ArrayList<>();
    private final Map<Long, Long> digests = new HashMap<>();

    /** A long schedule deletes seldom, so that one purge takes more runs than apply looks up. */
    private final boolean isLong;

    private long now = 1_000_000;
    private long trimmedBefore;
    private long epoch = 1;
    private int texts;

    DeletionWorld(long seed, Path directory) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.directory = directory;
        this.isLong = seed % 10 == 0;
        ShardPolicy.Builder chosen = ShardPolicy.newBuilder()
                .setVersion(1)
                .setDedupWindowMs(Long.MAX_VALUE)
                .setFeatureLevel(
                        seed % 6 == 0
                                ? FeatureLevel.DELETION
                                : seed % 6 == 3 ? FeatureLevel.CONSUMER_GROUPS : FeatureLevel.SUPPORTED);
        chosen.getRetentionBuilder()
                .setLatestPerKey(random.nextBoolean())
                .setAgeMs(!isLong && random.nextInt(3) == 0 ? AGE_MILLIS : 0)
                .setMessagesPerChannel(!isLong && random.nextInt(3) == 0 ? 10 + random.nextInt(60) : 0);
        this.policy = chosen.build();
    }

    @Override
    public long wallMillis() {
        return now;
    }

    @Override
    public long nanoTime() {
        return now * 1_000_000;
    }

    void run() throws IOException {
        beginLog();
        for (int step = 0; step < (isLong ? 900 : 250); step++) {
            if (isLong && step % 450 == 449) {
                remove(
                        channels.get(0),
                        1 + random.nextInt(2) * 20,
                        channels.get(0).messages.size() - 5);
            } else if (random.nextInt(isLong ? 600 : 100) == 0) {
                restore();
            } else if (random.nextInt(100) == 0) {
                recover();
            } else {
                write();
            }
            disturb(replicas.get(random.nextInt(replicas.size())));
        }
        for (ErasingReplica replica : replicas) {
            checkEnd(replica);
        }
    }

    // ---- entries

    private void beginLog() {
        committed.clear();
        replicas.clear();
        digests.clear();
        for (int i = 0; i < 3; i++) {
            replicas.add(new ErasingReplica(directory.resolve(epoch + "-" + i), this));
        }
        commit(ShardEntry.newBuilder().setPolicy(policy.toBuilder().setEpoch(epoch)));
    }

    private ErasingReplica leader() {
        return replicas.get(0);
    }

    private Optional<CommandOutcome> commit(ShardEntry.Builder entry) {
        committed.add(entry.setTimeMs(now).build().toByteString());
        Optional<CommandOutcome> outcome = leader().catchUp(committed, committed.size());
        digests.put((long) committed.size(), leader().machine.digest());
        return outcome;
    }

    private void write() {
        now += random.nextInt(400);
        int choice = random.nextInt(100);
        ExpectedChannel channel = channels.get(random.nextInt(channels.size()));
        long some = 1L + random.nextInt(channel.messages.size() + 2);
        if (choice < 8) {
            remove(channel, some, some + random.nextInt(6));
        } else if (choice < 10 && !isLong) {
            remove(channel, 1, some);
        } else if (choice < 16) {
            cleanUp();
        } else {
            publish();
        }
        followRetention();
    }

    private void followRetention() {
        long countMax = policy.getRetention().getMessagesPerChannel();
        for (ExpectedChannel channel : channels) {
            long first = leader().machine.extent(channel.name).firstSerial();
            channel.followRetention(first, countMax, trimmedBefore, committed.size(), now);
        }
    }

    private void publish() {
        ShardEntry.Builder entry = ShardEntry.newBuilder();
        for (int sections = 1 + random.nextInt(3); sections > 0; sections--) {
            ExpectedChannel channel = channels.get(random.nextBoolean() ? 0 : random.nextInt(channels.size()));
            PublishSection.Builder section = entry.addSectionsBuilder().setEphemeral(random.nextInt(20) == 0);
            SectionChannel.Builder part = section.addChannelsBuilder().setChannel(channel.name);
            for (int messages = 1 + random.nextInt(2); messages > 0; messages--) {
                MessageBody body = body();
                part.addMessages(body.toByteString());
                if (!section.getEphemeral()) {
                    channel.add(
                            body,
                            now,
                            committed.size() + 1,
                            policy.getRetention().getLatestPerKey());
                }
            }
            // A retry, which the id window recognises also after a restore.
            ExpectedChannel.Message some =
                    channel.messages.isEmpty() ? null : channel.messages.get(random.nextInt(channel.messages.size()));
            if (some != null
                    && some.isReadable(now)
                    && !some.body.getMessageId().isEmpty()
                    && !section.getEphemeral()
                    && random.nextInt(10) == 0) {
                part.addMessages(some.body.toByteString());
            }
        }
        commit(entry);
    }

    private MessageBody body() {
        String text = "text-" + ++texts;
        return MessageBody.newBuilder()
                .setMessageId(text)
                .setPayload(ByteString.copyFromUtf8(text))
                .setKey(random.nextBoolean() ? "key-" + random.nextInt(4) : "")
                .setTtlMs(random.nextInt(6) == 0 ? 1 + random.nextInt(30_000) : 0)
                .build();
    }

    private void remove(ExpectedChannel channel, long first, long last) {
        ShardEntry.Builder entry = ShardEntry.newBuilder();
        entry.getRemovalBuilder()
                .setChannel(channel.name)
                .setFirstSerial(first)
                .setLastSerial(last)
                .setRequestId(ByteString.copyFromUtf8("request-" + ++texts));
        RemovalResult preview = leader().machine.previewRemoval(entry.getRemoval());
        channel.delete(first, last, committed.size() + 1);
        if (random.nextBoolean()) {
            MessageBody notice =
                    body().toBuilder().clearMessageId().setTtlMs(1_000).build();
            entry.addSectionsBuilder()
                    .addChannelsBuilder()
                    .setChannel(channel.name)
                    .addMessages(notice.toByteString());
            channel.add(notice, now, committed.size() + 1, policy.getRetention().getLatestPerKey());
        }
        RemovalResult result = ((CommandOutcome.Removed) commit(entry).orElseThrow()).result();
        assertEquals(preview.getMessages(), result.getMessages());
        followRetention();
        if (random.nextInt(4) == 0) {
            assertEquals(
                    Optional.of(new CommandOutcome.Removed(
                            result.toBuilder().setDuplicate(true).build())),
                    commit(entry));
        }
    }

    private boolean cleanUp() {
        ChannelBacklog.Due due = new ChannelBacklog(leader().machine.housekeeping()).step(policy, now);
        trimmedBefore = policy.getRetention().getAgeMs() == 0 ? 0 : now - AGE_MILLIS;
        ShardEntry.Builder entry = TestShard.expiry(leader().machine, trimmedBefore);
        entry.getCleanupBuilder().setBudget(1 + random.nextInt(100)).addAllTrimChannels(due.trim());
        commit(entry);
        return !due.isEmpty() || leader().machine.housekeeping().isSweeping();
    }

    private void recover() {
        channels.forEach(channel -> channel.endEpoch(epoch));
        commit(ShardEntry.newBuilder().setNewEpoch(++epoch));
    }

    // ---- backup

    /** Exports the leader while it goes on, then continues the schedule in a new shard that imports the export. */
    private void restore() throws IOException {
        List<ExportChunk> chunks = new ArrayList<>();
        try (ShardExport export = leader().machine.export(0, 0)) {
            do {
                chunks.add(export.next(200 + random.nextInt(2_000)));
                if (chunks.size() < 12) {
                    write();
                    leader().takeSnapshot();
                    leader().erase(50);
                }
            } while (!chunks.get(chunks.size() - 1).hasEnd());
        }
        for (ExpectedChannel channel : channels) {
            channel.rewindTo(chunks.get(chunks.size() - 1).getThroughIndex());
            channel.endEpoch(epoch);
        }
        epoch++;
        beginLog();
        for (int i = 0; i < chunks.size(); i++) {
            importChunk(chunks, i);
            // Batches arrive again, or too early.
            int other = random.nextInt(chunks.size() * 3);
            if (other < chunks.size() && other != i + 1) {
                importChunk(chunks, other);
            }
        }
        followRetention();
        channels.forEach(channel -> channel.check(leader().machine, 100, now));
    }

    private void importChunk(List<ExportChunk> chunks, int ordinal) {
        ExportChunk chunk = chunks.get(ordinal);
        ImportBatch batch = ImportBatch.newBuilder()
                .setAfter(ordinal)
                .setThrough(ordinal + 1)
                .addAllRuns(chunk.getRunsList())
                .addAllChannels(chunk.getChannelsList())
                .setSummary(chunk.getEnd())
                .build();
        assertEquals(Optional.empty(), ImportEntries.refusal(batch, now));
        commit(ImportEntries.entry(batch));
    }

    // ---- replicas

    private void disturb(ErasingReplica replica) throws IOException {
        switch (random.nextInt(isLong ? 100 : 24)) {
            case 0, 1 -> replica.takeSnapshot();
            case 2 -> replica.install(replicas.get(random.nextInt(replicas.size())));
            case 3 -> replica.crash(random.nextInt(4) == 0);
            case 4, 5 -> replica.machine.housekeeping().tidy();
            case 6, 7, 8, 9 -> erase(replica);
            case 10 -> {
                catchUp(replica);
                channels.forEach(channel -> channel.check(replica.machine, 1 + random.nextInt(30), now));
            }
            default -> {}
        }
        catchUp(leader());
    }

    private void catchUp(ErasingReplica replica) {
        replica.catchUp(committed, committed.size());
        assertEquals(digests.get((long) committed.size()), replica.machine.digest());
    }

    /** What a replica reports as erased is not in its log. Entries that age out are left to the next snapshot. */
    private void erase(ErasingReplica replica) throws IOException {
        replica.erase(1 + random.nextInt(40));
        long through = replica.machine.erasure().erasedThrough();
        Set<String> stored = new HashSet<>(replica.payloads());
        for (ExpectedChannel channel : channels) {
            for (ExpectedChannel.Message message : channel.messages) {
                boolean due =
                        message.removedAt != 0 && message.removedAt <= through && message.timeMillis >= trimmedBefore;
                assertFalse(
                        due && !message.isExpired(now) && stored.contains(message.text()),
                        () -> message.text() + " is " + message.cause + " since " + message.removedAt
                                + ", erased through " + through);
            }
        }
    }

    /** Once all is erased, the log holds each readable message once, and nothing else. */
    private void checkEnd(ErasingReplica replica) throws IOException {
        while (cleanUp()) {
            followRetention();
        }
        followRetention();
        catchUp(replica);
        replica.takeSnapshot();
        // A message that had expired when it was imported is due a millisecond later.
        now++;
        while (replica.erase(64)) {}
        assertEquals(OptionalLong.empty(), replica.machine.erasure().dueThrough(now));
        assertEquals(replica.machine.appliedIndex(), replica.machine.erasure().erasedThrough());
        channels.forEach(channel -> channel.check(replica.machine, 7, now));
        List<ExpectedChannel.Message> readable = channels.stream()
                .flatMap(channel -> channel.messages.stream())
                .filter(message -> message.isReadable(now))
                .toList();
        assertEquals(
                readable.stream().map(ExpectedChannel.Message::text).sorted().toList(),
                replica.payloads().stream().sorted().toList());
        assertEquals(replica.rows(Keys.LATEST), replica.rows(Keys.KEYED));
    }
}
