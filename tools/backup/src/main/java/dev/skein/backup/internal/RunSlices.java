package dev.skein.backup.internal;

import dev.skein.proto.replication.v1.MessageRun;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** Cuts runs of messages. */
final class RunSlices {

    private RunSlices() {}

    /** Passes on the parts of a run whose serials are wanted. */
    static void filter(MessageRun run, LongPredicate wanted, Consumer<MessageRun> target) {
        int start = 0;
        for (int i = 0; i < run.getBodiesCount(); i++) {
            if (!wanted.test(run.getFirstSerial() + i)) {
                slice(run, start, i, target);
                start = i + 1;
            }
        }
        slice(run, start, run.getBodiesCount(), target);
    }

    /** Passes on the messages from one ordinal up to another, unless there are none. */
    static void slice(MessageRun run, int from, int to, Consumer<MessageRun> target) {
        if (to - from == run.getBodiesCount()) {
            target.accept(run);
        } else if (from < to) {
            target.accept(run.toBuilder()
                    .setFirstSerial(run.getFirstSerial() + from)
                    .setFirstSequence(run.getProducer().isEmpty() ? 0 : run.getFirstSequence() + from)
                    .clearBodies()
                    .addAllBodies(run.getBodiesList().subList(from, to))
                    .build());
        }
    }
}
