package dev.skein.backup.internal;

import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.replication.v1.ControlRecovery;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The increments of a namespace that continue each other. A new history begins when the namespace is created again, and
 * with a forced recovery of one of its shards or of the control group.
 *
 * @param versions oldest first
 * @param copies the same, after the earlier versions of the namespace. A shard that was not recovered continues those
 * @param beginMillis 0 for the backup's first history of a name
 */
record NamespaceHistory(List<NamespaceVersion> versions, List<NamespaceVersion> copies, long beginMillis) {

    /** Splits the versions of one name. Both lists are oldest first. */
    static List<NamespaceHistory> of(List<NamespaceVersion> all) {
        List<NamespaceHistory> histories = new ArrayList<>();
        int first = 0;
        long begin = 0;
        for (int next = 1; next <= all.size(); next++) {
            NamespaceVersion last = all.get(next - 1);
            OptionalLong nextBegin = next < all.size() ? beginBetween(last, all.get(next)) : OptionalLong.of(0);
            if (nextBegin.isPresent()) {
                List<NamespaceVersion> copies = all.subList(0, next).stream()
                        .filter(last::isOfSameNamespace)
                        .toList();
                histories.add(new NamespaceHistory(all.subList(first, next), copies, begin));
                first = next;
                begin = nextBegin.getAsLong();
            }
        }
        return histories;
    }

    /** From this time on, the last increment belongs to this history. A recovery may have run during the first one. */
    long copiedFromMillis() {
        return Math.max(beginMillis, versions.getFirst().timeMillis());
    }

    /** The last version up to a time, or the first if all are later. */
    NamespaceVersion versionAt(long timeMillis) {
        return versions.reversed().stream()
                .filter(each -> each.timeMillis() <= timeMillis)
                .findFirst()
                .orElse(versions.getFirst());
    }

    /** A shard's last full copy and the files that continue it: one for each of the last {@link #copies}. */
    List<ShardFile> files(int shard) {
        return ShardFile.chain(
                copies.stream().map(each -> each.files().get(shard)).toList());
    }

    /** Empty if the later version continues the earlier one. A begin without a recorded time has that of its increment. */
    private static OptionalLong beginBetween(NamespaceVersion earlier, NamespaceVersion later) {
        LongStream control =
                ControlHistory.recoveries(earlier.manifest(), later.manifest()).mapToLong(ControlRecovery::getTimeMs);
        LongStream own = later.isOfSameNamespace(earlier) ? shardRecoveries(earlier, later) : creation(earlier, later);
        return LongStream.concat(control, own).max();
    }

    private static LongStream shardRecoveries(NamespaceVersion earlier, NamespaceVersion later) {
        return IntStream.range(0, later.files().size()).boxed().flatMapToLong(shard -> {
            ShardFile before = earlier.files().get(shard);
            ShardFile after = later.files().get(shard);
            if (!after.isFull() || after.continues(before)) {
                return LongStream.empty();
            }
            boolean recorded = after.recoveredMillis() > 0 && after.recoveredMillis() != before.recoveredMillis();
            return LongStream.of(recorded ? after.recoveredMillis() : later.timeMillis());
        });
    }

    /** A namespace that a recovery has brought back was created before the one that it replaces. */
    private static LongStream creation(NamespaceVersion earlier, NamespaceVersion later) {
        long created = later.record().getCreatedMs();
        return LongStream.concat(
                LongStream.of(created > earlier.timeMillis() ? created : later.timeMillis()),
                later.files().stream().mapToLong(ShardFile::recoveredMillis));
    }
}
