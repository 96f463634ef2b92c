package dev.skein.client.internal.backup;

import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.replication.v1.MessageRun;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The messages that a forced recovery kept while it lost others, and that were removed before the full copy after it.
 * Only the old epoch's files have them. A restore to a time between the recovery and that copy needs both.
 *
 * @param files the old epoch's full copy and the files that continue it
 * @param old what the last of them had removed, and as {@code NEW_EPOCH} what the recovery lost
 * @param later what the new epoch's full copy has removed
 */
record KeptMessages(List<ShardFile> files, RemovalTable old, RemovalTable later) {

    static KeptMessages of(List<ShardFile> files, EpochChange change) {
        files.forEach(ShardFile::checkBlocks);
        return new KeptMessages(
                files, RemovalTable.of(change::forEachKept), RemovalTable.of(change.after()::forEachChannel));
    }

    ShardFile last() {
        return files.get(files.size() - 1);
    }

    boolean isLost(String channel, long serial) {
        return old.cause(channel.getBytes(StandardCharsets.UTF_8), serial) == GapCause.GAP_CAUSE_NEW_EPOCH;
    }

    void forEachRun(ShardFile.RunConsumer target) {
        Filter filter = new Filter(this);
        ShardFile.forEachRun(files, run -> {
            for (MessageRun part : filter.apply(run)) {
                target.accept(part);
            }
        });
    }

    /** Takes the runs of the files in log order, and returns the parts of each that are such messages. */
    static final class Filter implements Function<MessageRun, List<MessageRun>> {

        private final KeptMessages kept;

        /** A recovery keeps a prefix of the log, so everything after a lost message is lost. */
        private boolean lost;

        Filter(KeptMessages kept) {
            this.kept = kept;
        }

        @Override
        public List<MessageRun> apply(MessageRun run) {
            byte[] channel = run.getChannelBytes().toByteArray();
            List<MessageRun> parts = new ArrayList<>();
            RunSlices.filter(run, serial -> includes(channel, serial), parts::add);
            return parts;
        }

        private boolean includes(byte[] channel, long serial) {
            GapCause before = kept.old.cause(channel, serial);
            lost |= before == GapCause.GAP_CAUSE_NEW_EPOCH;
            return !lost && before == null && kept.later.cause(channel, serial) != null;
        }
    }
}
