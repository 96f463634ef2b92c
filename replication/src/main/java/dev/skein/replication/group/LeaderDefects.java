package dev.skein.replication.group;

import dev.skein.replication.Mutation;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.wire.SectionView;
import java.util.Optional;
import java.util.function.Consumer;

/** Where a {@link Mutation} changes how a leader proposes. A server's class path has no implementation. */
public interface LeaderDefects {

    /** Present only while one of these defects is switched on. */
    Optional<LeaderDefects> ACTIVE = Mutation.load(LeaderDefects.class).filter(LeaderDefects::isOn);

    boolean isOn();

    /** Returns the callback to propose the section with, or nothing if it is not to be proposed. */
    Optional<Consumer<PublishOutcome>> propose(
            ShardMachine machine, SectionView section, Consumer<PublishOutcome> whenDone);
}
