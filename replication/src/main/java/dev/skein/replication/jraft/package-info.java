/**
 * Everything that touches JRaft. This package has what its children share: the names
 * of groups and peers, and the peers' response times. All of it is thread-safe.
 *
 * <p>Start with {@code adapter} (a JRaft node as a {@code ShardLog}). It uses {@code storage} (log, term and vote),
 * {@code rpc} (requests), {@code stream} (connections), {@code timer}, {@code sleep} (idle groups) and {@code patch}
 * (changed behaviour).
 *
 * <p>Each patch below relies on something that JRaft does not promise, and names the tests that guard it.
 * docs/jraft.md has the steps of an upgrade.
 *
 * <h2>Consensus patches</h2>
 *
 * <ul>
 *   <li>{@code GroupNode} extends {@code NodeImpl}. It refuses appends above 4 MiB of unapplied entries, and withholds
 *       votes until a recreated replica has caught up. Assumes: the request handlers can be overridden; a leader
 *       retries after {@code EBUSY}. Guard: {@code GroupNodeTest}, {@code ReplicaDeletionIT}.
 *   <li>{@code LackingEntries} drops entries that a snapshot covers, and skips back over a conflicting tail. Assumes: a
 *       leader continues from a refusal's last index. Guard: {@code LackingEntriesTest},
 *       {@code ReplicationNodeIT#whoseSnapshotIsNewerThanTheLeadersGoesOnFromItsOwn}.
 *   <li>{@code VotersLogs} adds the voter's last entry to its vote, and answers the new leader's first probe locally.
 *       Assumes: response field 1000 is unused; a voter's log is on disk, and only the winner changes it. Guard:
 *       {@code VotersLogsTest}.
 *   <li>{@code CrossedPreVotes} withdraws one of two simultaneous candidates. Assumes: a failed pre-vote request only
 *       counts as not granted. Guard: {@code CrossedPreVotesIT}.
 *   <li>{@code EarlyPreVotes} delays a pre-vote until the voter's own timeout. Assumes: a refusal changes no state;
 *       the leader counts as alive for {@code getElectionTimeoutMs}. Guard:
 *       {@code RaftLinksIT#aPreVoteShortlyBeforeTheVotersOwnTimeoutIsGranted}.
 *   <li>{@code EarlyElections} injects {@code TimeoutNow} when a majority suspects the leader. Assumes: a replica in
 *       another term ignores it; the private fields for term, log and snapshots keep their names. Guard:
 *       {@code EarlyElectionsIT}.
 *   <li>{@code SnapshotOffers} hides a log mismatch that overlaps a snapshot offer, after which JRaft would never offer
 *       again. Assumes: a failed call restarts replication. Guard: {@code SnapshotOffersTest}.
 *   <li>{@code TermGuard} hides higher terms from a leader whose disk is stalled. Assumes: a leader steps down without
 *       a quorum's responses. Guard: {@code TermGuardTest},
 *       {@code RaftLinksIT#aLeaderWhoseDiskStandsStillFallsSilentAndIsSucceeded}.
 *   <li>{@code ReadRefusals} fails a read's heartbeat that a follower has refused, and {@code GroupNode} confirms no
 *       read in a joint configuration. Assumes: JRaft counts a failed call without reading its response; the private
 *       field {@code conf} holds the configuration. Guard: {@code ReadConfirmationIT}.
 *   <li>{@code SenderGate} refuses non-members while a leader is known, and admits their pre-votes otherwise.
 *       Assumes: {@code getCurrentConf} lists the members; a follower does not record a pre-vote. Guard:
 *       {@code RaftLinksIT#aStrangersVoteDoesNotUnseatALeader},
 *       {@code RaftLinksIT#aLeaderlessVoterSupportsACandidateWhoseAdditionItHasMissed}.
 *   <li>{@code PushedCommit} injects an empty append for each commit, and {@code TimeoutNow} for a leadership transfer.
 *       Assumes: an empty append advances the commit index; any voter may start an election. Guard:
 *       {@code PushedCommitTest}, {@code RaftLinksIT#followersApplyAPushedCommitAtOnce},
 *       {@code RaftLinksIT#anHeirStandsAsSoonAsItHasEverythingThatItsLeaderHas}.
 *   <li>{@code CommitNotices} lets a follower without subscribers learn of commits with the next message. Assumes:
 *       field 1000 of an append's response is unused. Guard: {@code CommitNoticesTest}, {@code CommitNoticesIT}.
 *   <li>{@code RaftLinks.standFirst} injects {@code TimeoutNow} for term 0, so that a new shard's first voter stands at
 *       once. Assumes: a replica in a later term ignores it. Guard: {@code FirstElectionIT}.
 *   <li>{@code LinkedNodeOptions.whenSending} lets a new leader propose before its first commit. Assumes: only leaders
 *       send appends; a proposal for another term fails. Guard: {@code ShardSimulationTest},
 *       {@code RaftLinksIT#aProposalForAnotherTermFails}.
 * </ul>
 *
 * <h2>Runtime patches</h2>
 *
 * <ul>
 *   <li>{@code jraft-queues} replaces the Disruptor, so that groups share threads. Assumes: JRaft uses only these
 *       types; only the log's queue has a {@code TimeoutBlockingWaitStrategy}. Guard: {@code RingBufferTest},
 *       {@code RaftLinksIT#onlyTheQueueOfTheLogRunsOnTheLogsThread}.
 *   <li>{@code GroupNode.Listener} flushes the heartbeats that confirm a read. Assumes: the leader queues them
 *       inside the handler. Guard: {@code RaftLinksIT#aReadDoesNotWaitForHeldHeartbeats}.
 *   <li>{@code LeaderSleep} and {@code FollowerSleep} replace the heartbeats of idle groups by one beat per stream.
 *       Assumes: a leader sends a periodic heartbeat only after the last response; listeners learn of every destroyed
 *       replicator. Guard: {@code SleepIT}.
 *   <li>{@code JRaftFields} advances two private timestamps for each beat, ends each replica's read scanner, and
 *       replaces its pool for responses. Assumes: the fields keep their names and their clock; JRaft reads the pool's
 *       field for each request. Guard: {@code SleepIT}.
 *   <li>{@code LoopSteps} runs small proposals, appends, reads and responses on event loops. Assumes: JRaft syncs under
 *       its lock only for a new term or vote, and reorders responses. Guard: {@code LoopStepsTest}, {@code BrokenDiskIT}.
 *   <li>{@code GroupThreads} runs callbacks on the same threads. Assumes: JRaft only submits tasks to a group's pool.
 *       Guard: {@code GroupThreadsTest}.
 *   <li>{@code RaftTimers} counts election timeouts from the leader's last message, and sends all heartbeats together.
 *       Assumes: timers are created inside {@code init}; a heartbeat is recognisable by its delay. Guard:
 *       {@code RaftTimersTest}, {@code ElectionTimerTest}, {@code HeartbeatSchedulerTest},
 *       {@code RaftLinksIT#anElectionTimerRunsFromAPushedCommitToo}.
 *   <li>Option getters return live values. Timeouts follow round trips and response times, and under overload last
 *       while the peers respond, up to 3 s. Busy links allow fewer requests in flight. Assumes: JRaft calls the getters
 *       at each use. Guard: {@code RaftLinksIT#aLeaderStaysThoughAnswersTakeLongerThanItsTimeout},
 *       {@code ReplicationNodeIT#aFollowerThatIsLateGetsEachEntryOnce}.
 *   <li>The leader's lease lasts 3 s while a quorum's nodes respond. Assumes: with ReadIndex, the lease only decides
 *       when a leader steps down; JRaft reads it under the node's lock. Guard: {@code QuorumCheckIT}.
 *   <li>{@code SkeinRaftRpcFactory} gives all groups one gRPC stream per peer, and JRaft no server. Assumes: the
 *       factory receives the node's options; only pings are synchronous. Guard: {@code JRaftCommandsTest},
 *       {@code RaftLinksIT#allGroupsShareOneStreamPerOrderedPair}.
 *   <li>{@code CheckedSnapshotStorage} extends {@code LocalSnapshotStorage} with checksums and resumable copies.
 *       Assumes: the directory layout and {@code remote://} URIs do not change. Guard: {@code RotIT},
 *       {@code HistoryIT#theCopyOfASnapshotResumesWhereItStopped}.
 *   <li>{@code NodeLogStorage} and {@code SyncedRaftMetaStorage} give all groups one log, and sync term and vote.
 *       Assumes: configuration entries keep their encoding. Guard: {@code NodeLogStorageTest},
 *       {@code SyncedRaftMetaStorageTest}, {@code StoredDataIT}.
 *   <li>{@code ProbeTerm} keeps a replicator from leaking its lock when an entry cannot be read. Assumes:
 *       {@code Replicator.fillCommonFields} reads an entry only for its term. Guard:
 *       {@code BrokenDiskIT#aLeaderThatCannotReadTheEntryWithWhichItProbesAFollowerStillStops}.
 *   <li>{@code JRaftProperties} enlarges callback pools and disables buffer recycling. Assumes: JRaft reads these
 *       system properties when its classes load. Guard: {@code JRaftPropertiesTest},
 *       {@code RaftLinksIT#noBufferIsKeptOnceItsEntriesAreSent}.
 *   <li>{@code _JAVA_SR_SIGNUM=40} is set by the launcher, so that Flight Recorder suspends threads with a free signal.
 *       Assumes: JRaft takes over {@code SIGUSR2}, the JVM's default. Guard: {@code JRaftPropertiesTest}.
 * </ul>
 */
@NullMarked
package dev.skein.replication.jraft;

import org.jspecify.annotations.NullMarked;
