/**
 * The transport between nodes under JRaft. A node has one outgoing gRPC stream to each other node, whatever the number
 * of Raft groups: its requests go out on it and their responses come back on it. Start with
 * {@link dev.skein.replication.jraft.rpc.RaftLinks}, then {@code PeerLink} and {@code OutgoingStream} (the caller's
 * side), {@code InboundLink} and {@code RaftRequests} (the callee's side).
 *
 * <p>Making a Raft node that uses these links:
 *
 * <pre>{@code
 * RaftLinks links = new RaftLinks(config, environment);   // one per process
 * links.services().forEach(serverBuilder::addService);    // the caller owns the gRPC server
 * links.start();                                          // JRaft now accepts nodes with this node's id
 * LinkedNodeOptions options = new LinkedNodeOptions(links);
 * ... options.setFsm(...), setInitialConf(...), setServiceFactory(...)
 * NodeImpl node = new NodeImpl(group, RaftPeers.peer(self, incarnation));
 * options.start(node, timing, () -> true);
 * }</pre>
 *
 * <p>Frames that wait are gathered and written on the event loop of their connection. Threads of one {@code RaftLinks},
 * all daemons:
 *
 * <ul>
 *   <li>{@code link-timer}, 1, never blocks: call timeouts, beats, pings, reconnecting, held heartbeats.
 *   <li>{@code link-control}, 4, may block for one fsync (votes): votes, heartbeats, ReadIndex, TimeoutNow, connecting.
 *   <li>{@code link-install}, up to 4, blocks for a whole snapshot download: InstallSnapshot.
 *   <li>{@code link-disk}, up to 2, blocks on disk: GetFile and both ends of FetchEntries.
 * </ul>
 *
 * <p>AppendEntries, commit pushes and responses run on the process's {@link dev.skein.jraft.threads.RaftThreads}, in
 * lanes that keep their order.
 *
 * <p>Small steps that cannot wait for the disk run on the event loops instead; {@code LoopSteps} decides.
 */
@NullMarked
package dev.skein.replication.jraft.rpc;

import org.jspecify.annotations.NullMarked;
