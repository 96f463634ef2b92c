package dev.skein.server.consumer.letters;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelPattern;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.replication.v1.AdoptionCursor;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.IndexedLetter;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.proto.replication.v1.LetterLineage;
import dev.skein.proto.replication.v1.LetterOrigin;
import dev.skein.proto.replication.v1.LetterRef;
import dev.skein.proto.replication.v1.LetterSummary;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.server.messaging.source.ChannelReads;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a pass that indexes letters from before feature level 7. Each group's dead-letter channel is read once, up
 * to the time at which its shard reached the level.
 */
record Adoption(Pass pass, ChannelReads reads) {

    private static final Logger log = LoggerFactory.getLogger(Adoption.class);

    private static final long FINISHED = Long.MAX_VALUE;
    private static final int PAGE_MESSAGES = 32;
    private static final int PAGE_BYTES = 1 << 20;

    /** How long a node that has not learned of the level yet may still publish such letters. */
    private static final long LATE_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /** The groups whose dead-letter channel is in a shard. */
    static List<ConsumerGroup> groups(ControlState state, Namespace own, ShardId shard) {
        String prefix = shard.namespace() + ":";
        return state.getGroupsList().stream()
                .filter(group -> channel(group).startsWith(prefix)
                        && LetterCommands.shardOf(own, channel(group)).equals(shard))
                .toList();
    }

    void run() {
        List<ConsumerGroup> groups =
                groups(pass.state(), pass.own(), pass.replica().shard());
        for (ConsumerGroup group : groups) {
            LetterSources.open(pass.state(), group.getNamespace())
                    .ifPresent(source -> pass.attempt(() -> search(groups, group, source)));
        }
    }

    private void search(List<ConsumerGroup> groups, ConsumerGroup group, Namespace source) {
        LetterSummary summary = pass.letters().summary();
        long end = summary.getSinceMs() + LATE_MILLIS;
        long last = pass.replica().extent(channel(group)).lastSerial();
        for (long through = cursor(summary, group).getThrough(); through < last; ) {
            ChannelPage page =
                    pass.replica().read(ChannelQuery.forward(channel(group), through + 1, PAGE_MESSAGES, PAGE_BYTES));
            through = page.nextSerial() == 0 ? last : page.nextSerial() - 1;
            if (page.messages().stream().anyMatch(message -> message.timeMillis() > end)) {
                through = FINISHED;
            }
            List<CompletableFuture<IndexedLetter>> found = page.messages().stream()
                    .filter(message -> message.timeMillis() <= end)
                    .flatMap(message -> letter(group, source, message.stored(), summary.getSinceMs()).stream())
                    .map(letter -> withExpiry(source, letter))
                    .toList();
            LetterCommand.Builder command = LetterCommand.newBuilder();
            found.forEach(letter -> command.addAdopt(pass.commands().await(letter)));
            for (ConsumerGroup each : groups) {
                AdoptionCursor.Builder cursor = cursor(summary, each);
                command.getAdoptionBuilder().addCursors(each.equals(group) ? cursor.setThrough(through) : cursor);
            }
            pass.commit(command);
            warnOfResidency(group, source, command.getAdoptList());
        }
    }

    /** Only a letter for one of the group's own channels is believed, and after the level only with the group's id. */
    private Optional<IndexedLetter.Builder> letter(
            ConsumerGroup group, Namespace source, StoredMessage message, long sinceMillis) {
        LetterLabels labels = LetterLabels.of(message).orElse(null);
        if (labels == null
                || !ChannelPattern.parse(group.getSpec().getChannels()).covers(labels.channel())) {
            return Optional.empty();
        }
        ByteString expected = LetterLabels.identity(
                group.getSpec().getName(),
                group.getGeneration(),
                labels.channel(),
                labels.serial(),
                labels.timeMillis());
        if (message.getTimeMs() > sinceMillis && !message.getProducer().equals(expected)) {
            return Optional.empty();
        }
        LetterOrigin.Builder origin = LetterOrigin.newBuilder()
                .setChannel(labels.channel())
                .setSerial(labels.serial())
                .setTimeMs(labels.timeMillis())
                .setKeyHash(labels.key().isEmpty() ? ByteString.EMPTY : LetterFormat.hash(labels.key()))
                .setNamespaceEpoch(source.getEpoch())
                .setNamespaceGeneration(source.getGeneration());
        return Optional.of(IndexedLetter.newBuilder()
                .setLetter(LetterRef.newBuilder()
                        .setChannel(channel(group))
                        .setId(message.getProducer())
                        .setSerial(message.getSerial()))
                .setLineage(LetterLineage.newBuilder().addOrigins(origin).setRedacted(labels.redacted())));
    }

    /** Only the original knows its TTL. */
    private CompletableFuture<IndexedLetter> withExpiry(Namespace source, IndexedLetter.Builder letter) {
        LetterOrigin origin = letter.getLineage().getOrigins(0);
        long serial = origin.getSerial();
        ChannelQuery query = ChannelQuery.forward(origin.getChannel(), serial, 1, 1);
        return reads.page(LetterCommands.shardOf(source, origin.getChannel()), query, true)
                .thenApply(page -> {
                    page.messages().stream()
                            .filter(message -> message.serial() == serial && message.timeMillis() == origin.getTimeMs())
                            .filter(message -> message.expiresMillis() != Long.MAX_VALUE)
                            .forEach(message -> letter.getLineageBuilder().setExpiresMs(message.expiresMillis()));
                    if (page.gaps().stream()
                            .anyMatch(gap -> gap.getCause() == GapCause.GAP_CAUSE_EXPIRED
                                    && gap.getFirstSerial() <= serial
                                    && serial <= gap.getLastSerial())) {
                        letter.getLineageBuilder().setExpiresMs(1);
                    }
                    return letter.build();
                });
    }

    private void warnOfResidency(ConsumerGroup group, Namespace source, List<IndexedLetter> adopted) {
        if (!LetterSources.allows(source.getSpec(), pass.own().getSpec())
                && adopted.stream().anyMatch(letter -> !letter.getLineage().getRedacted())) {
            log.warn(
                    "{} holds dead letters of namespace {} outside its regions, up to serial {}; purge them",
                    channel(group),
                    group.getNamespace(),
                    adopted.getLast().getLetter().getSerial());
        }
    }

    private static AdoptionCursor.Builder cursor(LetterSummary summary, ConsumerGroup group) {
        return summary.getAdoption().getCursorsList().stream()
                .filter(cursor -> cursor.getGroupId() == group.getId()
                        && cursor.getChannel().equals(channel(group)))
                .findAny()
                .map(AdoptionCursor::toBuilder)
                .orElseGet(() ->
                        AdoptionCursor.newBuilder().setGroupId(group.getId()).setChannel(channel(group)));
    }

    private static String channel(ConsumerGroup group) {
        return group.getSpec().getDeadLetterChannel();
    }
}
