package dev.skein.replication.shard.consumer;

import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ConsumerAdvance;
import dev.skein.proto.replication.v1.ConsumerFloor;
import dev.skein.proto.replication.v1.ConsumerStart;
import dev.skein.proto.replication.v1.DoneSerials;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.wire.Errors;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Why apply refuses a consumer command. Each method returns the refusal, or nothing, and changes no state. */
final class ConsumerRules {

    private ConsumerRules() {}

    static Optional<Error> name(String group) {
        int bytes = group.getBytes(StandardCharsets.UTF_8).length;
        return bytes >= 1 && bytes <= ConsumerLimits.NAME_BYTES_MAX && group.indexOf(0) < 0
                ? Optional.empty()
                : malformed("group", bytes + " bytes", "1 to " + ConsumerLimits.NAME_BYTES_MAX + ", without NUL");
    }

    /** A leader whose control state lags must neither drop a new group nor start a deleted one again. */
    static Optional<Error> definitions(long proposed, long applied) {
        return proposed >= applied ? Optional.empty() : stale("definitions version", proposed, "at least " + applied);
    }

    static Optional<Error> start(ConsumerStart start, int otherGroups, long shardSerial) {
        if (start.getGeneration() == 0) {
            return malformed("generation", 0, "not 0");
        }
        if (start.getPattern().isEmpty()) {
            return malformed("pattern", "empty", "a channel, or a prefix followed by *");
        }
        if (GroupRows.hasEscapes(start.getPattern())) {
            try {
                ChannelPattern.parse(start.getPattern());
            } catch (IllegalArgumentException invalid) {
                return malformed("pattern", "invalid", "a channel, or a prefix followed by *");
            }
        }
        if (otherGroups >= ConsumerLimits.GROUPS_MAX) {
            return malformed("groups of the shard", otherGroups + 1, "at most " + ConsumerLimits.GROUPS_MAX);
        }
        return floor(start.getFloor(), 0, shardSerial);
    }

    static Optional<Error> advance(ConsumerAdvance advance, GroupRows group, long shardSerial) {
        if (advance.getGeneration() != group.header.getGeneration()) {
            return stale("generation", advance.getGeneration(), Long.toString(group.header.getGeneration()));
        }
        if (advance.getExpectedVersion() != group.header.getVersion()) {
            return stale("expected version", advance.getExpectedVersion(), Long.toString(group.header.getVersion()));
        }
        if (advance.getVersion() == advance.getExpectedVersion()) {
            return malformed("version", advance.getVersion(), "another than the expected version");
        }
        Optional<Error> refusal =
                advance.hasFloor() ? floor(advance.getFloor(), group.floor(), shardSerial) : Optional.empty();
        for (int i = 0; i < advance.getPutsCount() && refusal.isEmpty(); i++) {
            refusal = row(advance.getPuts(i), group);
        }
        return refusal.or(() -> size(advance, group));
    }

    static Optional<Error> stale(String name, Object value, String expected) {
        return Optional.of(Errors.of(Reason.REASON_CONDITION_FAILED, Checks.text(name, value, expected)));
    }

    static Optional<Error> malformed(String name, Object value, String expected) {
        return Optional.of(Refusals.malformed(name, value, expected));
    }

    private static Optional<Error> floor(ConsumerFloor floor, long min, long max) {
        return floor.getShardSerial() >= min && floor.getShardSerial() <= max
                ? Optional.empty()
                : malformed("shard serial of the floor", floor.getShardSerial(), min + " to " + max);
    }

    private static Optional<Error> row(ChannelProgress row, GroupRows group) {
        if (!group.matches(row.getChannel())) {
            return malformed("channel", row.getChannel(), "one that matches " + group.header.getPattern());
        }
        if (row.getSerializedSize() > ConsumerLimits.ROW_BYTES_MAX) {
            return malformed("row", row.getSerializedSize() + " bytes", "at most " + ConsumerLimits.ROW_BYTES_MAX);
        }
        long done = row.getDoneThrough();
        if (done < 0) {
            return malformed("done through", Long.toUnsignedString(done), "a serial");
        }
        for (DoneSerials range : row.getDoneAheadList()) {
            if (range.getFirst() <= done || range.getLast() < range.getFirst()) {
                return malformed("done ahead", range.getFirst() + " to " + range.getLast(), "a range above " + done);
            }
            done = range.getLast();
        }
        return Optional.empty();
    }

    private static Optional<Error> size(ConsumerAdvance advance, GroupRows group) {
        long rows = group.channels.size();
        if (rows + advance.getPutsCount() <= ConsumerLimits.CHANNELS_MAX) {
            return Optional.empty();
        }
        Set<String> put = new HashSet<>();
        advance.getPutsList().forEach(row -> put.add(row.getChannel()));
        Set<String> named = new HashSet<>(advance.getRemovesList());
        named.addAll(put);
        rows += put.size()
                - named.stream()
                        .filter(channel -> group.channels.get(channel) != null)
                        .count();
        return rows <= ConsumerLimits.CHANNELS_MAX
                ? Optional.empty()
                : malformed("channel rows of the group", rows, "at most " + ConsumerLimits.CHANNELS_MAX);
    }
}
