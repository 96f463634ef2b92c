package dev.skein.client.internal.backup;

import com.google.common.primitives.Longs;
import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.core.ChannelPattern;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the messages from before the restored time that a group gave up on after it. The group is done with them, and
 * the restore leaves their dead letters out, so they must become pending again.
 */
final class LateLetters {

    private static final String HEADER_PREFIX = "skein-dead-letter-";

    private LateLetters() {}

    /** The lowest serial of such a message, by channel. Empty if the letters' namespace is not restored. */
    static Map<String, Long> firstSerials(GroupSpec group, List<RestorePlan> plans, long untilMillis) {
        String letters = group.getDeadLetterChannel();
        List<ShardFile> later = plans.stream()
                .filter(plan -> letters.startsWith(plan.name() + ":"))
                .flatMap(plan -> RestoredGroups.shardsOf(letters, plan.shards()).stream())
                .flatMap(shard -> shard.files().stream().skip(shard.settledFiles()))
                .toList();
        ChannelPattern channels = ChannelPattern.parse(group.getChannels());
        Map<String, Long> first = new TreeMap<>();
        ShardFile.forEachRun(later, run -> {
            boolean isLate = run.getTimeMs() > untilMillis && run.getChannel().equals(letters);
            for (int i = 0; isLate && i < run.getBodiesCount(); i++) {
                MessageBody letter = MessageBody.parseFrom(run.getBodies(i));
                String channel = header(letter, "channel");
                Long serial = Longs.tryParse(header(letter, "serial"));
                Long timeMillis = Longs.tryParse(header(letter, "time-ms"));
                if (header(letter, "group").equals(group.getName())
                        && channels.covers(channel)
                        && serial != null
                        && serial > 0
                        && (timeMillis == null || timeMillis <= untilMillis)) {
                    first.merge(channel, serial, Math::min);
                }
            }
        });
        return first;
    }

    private static String header(MessageBody letter, String name) {
        return letter.getHeadersList().stream()
                .filter(header -> header.getKey().equals(HEADER_PREFIX + name))
                .map(Header::getValue)
                .findFirst()
                .map(value -> value.toStringUtf8())
                .orElse("");
    }
}
