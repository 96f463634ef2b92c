package dev.skein.replication.dispatch;

import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ConsumerCommand;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** What dispatching needs from a shard's Raft group. Thread-safe; nothing blocks. */
public interface Leadership {

    /** The term in which this replica leads, may propose and has applied all earlier entries; otherwise 0. */
    long term();

    /** Why the term is 0. */
    Error notLeading();

    /**
     * Proposes a command. Commands of one caller are applied in order, but any of them may be lost.
     *
     * @param whenDone gets nothing once the command is applied here, or else an error. Must not block
     */
    void propose(ConsumerCommand command, Consumer<Optional<Error>> whenDone);

    /** Whether a quorum has confirmed this leader so recently that no other can have made progress. */
    boolean isConfirmed();

    /** Asks a quorum for such a confirmation, without writing an entry. */
    CompletableFuture<Void> confirm();
}
