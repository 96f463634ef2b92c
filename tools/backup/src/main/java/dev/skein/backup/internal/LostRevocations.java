package dev.skein.backup.internal;

import com.google.common.hash.Hashing;
import dev.skein.backup.internal.format.BackupDirectory;
import dev.skein.backup.model.BackupException;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.backup.v1.Keys;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries over the revocations and erasures that the backup lists and the cluster has lost, as a forced recovery can.
 * The newest list is thus complete, and restores and pruning read no other. The heap holds a hash of each entry.
 */
final class LostRevocations {

    private static final Logger LOG = LoggerFactory.getLogger(LostRevocations.class);

    private final long[] present;
    private final long nowMillis;

    private LostRevocations(long[] present, long nowMillis) {
        this.present = present;
        this.nowMillis = nowMillis;
    }

    /** Passes on the cluster's pages, and then pages with what they lack of the backup's newest list. */
    static void addTo(Stream<Keys> pages, BackupDirectory backup, long nowMillis, Consumer<Keys> target) {
        LongStream.Builder hashes = LongStream.builder();
        pages.forEachOrdered(page -> {
            page.getRevocationsList().forEach(each -> hashes.add(hash(each)));
            page.getErasedUsersList().forEach(each -> hashes.add(hash(each)));
            target.accept(page);
        });
        if (backup.catalog().getIncrements() > 0) {
            new LostRevocations(hashes.build().sorted().toArray(), nowMillis).copy(backup, target);
        }
    }

    private void copy(BackupDirectory backup, Consumer<Keys> target) {
        try {
            backup.lastWithRevocations().readKeys(page -> {
                Keys lost = Keys.newBuilder()
                        .addAllRevocations(lost(page.getRevocationsList()))
                        .addAllErasedUsers(lost(page.getErasedUsersList()))
                        .build();
                if (lost.getRevocationsCount() + lost.getErasedUsersCount() > 0) {
                    target.accept(lost);
                }
            });
        } catch (BackupException failed) {
            if (failed.problem() != BackupException.Problem.DAMAGED) {
                throw failed;
            }
            // The new list replaces the corrupt one, which would otherwise stop every later backup.
            LOG.warn("the increment has only the revocations that the cluster knows: {}", failed.getMessage());
        }
    }

    private List<TokenRevocation> lost(List<TokenRevocation> listed) {
        return listed.stream()
                .filter(each -> each.getUntilMs() > nowMillis && Arrays.binarySearch(present, hash(each)) < 0)
                .toList();
    }

    private static long hash(TokenRevocation entry) {
        return Hashing.sha256().hashBytes(entry.toByteArray()).asLong();
    }
}
