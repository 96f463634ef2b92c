package dev.skein.replication.control;

import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.JoinResponse;
import dev.skein.proto.replication.v1.NodeAddress;
import dev.skein.proto.replication.v1.NodeRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The newest membership that this node knows of, for finding other nodes.
 *
 * <p>The local control state is not enough. It arrives over links, and links need addresses: the leader may have joined
 * while this node was away, or a majority may have moved so that no new address can be committed. So this class also
 * takes the states in join responses, and the addresses that nodes report for themselves. Nothing here is stored or
 * affects who votes. Thread-safe.
 */
public final class KnownMembers {

    /** A reported address is normally registered within a second. Otherwise its node reports it again. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** @param replaces the registered address at the time of the report */
    private record Report(NodeAddress address, String replaces, long nanos, boolean firstHand) {}

    private final TimeSource time;
    private final Predicate<String> linked;
    /** At most one for each registered node. */
    private final Map<String, Report> reports = new HashMap<>();

    private ControlState newest;
    private volatile ControlState view;
    private volatile Map<String, String> addresses = Map.of();

    /** @param linked whether the link to a node is up, which disproves a report that the node has moved */
    public KnownMembers(ControlState birth, TimeSource time, Predicate<String> linked) {
        this.time = time;
        this.linked = linked;
        this.newest = birth;
        this.view = birth;
        this.addresses = addressesOf(birth);
    }

    /** A state without what only Raft needs to carry. That part could exceed the message size limit. */
    static ControlState membership(ControlState state) {
        return state.toBuilder()
                .clearNamespaces()
                .clearKeys()
                .clearTokenRevocations()
                .clearRevocations()
                .clearNetwork()
                .build();
    }

    /** The membership, with reported addresses in place of registered ones. It has no namespaces and no keys. */
    public ControlState state() {
        return view;
    }

    /** A node's peer address; empty if it is no member. */
    public Optional<String> addressOf(String node) {
        return Optional.ofNullable(addresses.get(node));
    }

    /** Takes the local control state. It wins over a higher version from before a forced recovery. */
    public synchronized void applied(ControlState state) {
        if (state.getVersion() >= newest.getVersion() || fencesMore(state, newest)) {
            newest = membership(state);
        }
        refresh();
    }

    /** Takes the response of a node that is not fenced. */
    public synchronized void learn(JoinResponse response) {
        ControlState state = response.getState();
        if (state.getVersion() > newest.getVersion() && !fencesMore(newest, state)) {
            newest = state;
        }
        response.getAddressesList()
                .forEach(address -> note(address, address.getNode().equals(response.getNode())));
        refresh();
    }

    /** Takes the address that a calling node reports for itself. */
    synchronized void reported(NodeAddress address) {
        note(address, true);
        refresh();
    }

    /** The unregistered addresses that nodes have reported for themselves. Passing on others would keep them alive. */
    synchronized List<NodeAddress> reportedAddresses() {
        return reports.values().stream()
                .filter(Report::firstHand)
                .map(Report::address)
                .toList();
    }

    /** Drops reports that were neither registered nor repeated in time. */
    public synchronized void expire() {
        if (!reports.isEmpty()) {
            refresh();
        }
    }

    private static boolean fencesMore(ControlState state, ControlState other) {
        return !LostNodes.merge(other.getFencedList(), state.getFencedList()).equals(other.getFencedList());
    }

    private void note(NodeAddress address, boolean firstHand) {
        String node = address.getNode();
        Report earlier = reports.get(node);
        if (address.getPeerAddress().isEmpty() || (!firstHand && earlier != null && earlier.firstHand())) {
            return;
        }
        boolean disproved = linked.test(node) && !address.getPeerAddress().equals(addresses.get(node));
        recordOf(address)
                .filter(record -> !disproved)
                .ifPresent(record ->
                        reports.put(node, new Report(address, record.getPeerAddress(), time.nanoTime(), firstHand)));
    }

    private Optional<NodeRecord> recordOf(NodeAddress address) {
        return newest.getNodesList().stream()
                .filter(node -> node.getNode().equals(address.getNode()))
                .filter(node ->
                        !node.getStorageId().isEmpty() && node.getStorageId().equals(address.getStorageId()))
                .findFirst();
    }

    private boolean holds(Report report) {
        return time.nanoTime() - report.nanos() < REPORT_NANOS
                && !report.replaces().equals(report.address().getPeerAddress())
                && recordOf(report.address())
                        .filter(record -> record.getPeerAddress().equals(report.replaces()))
                        .isPresent();
    }

    private void refresh() {
        reports.values().removeIf(report -> !holds(report));
        ControlState.Builder next = newest.toBuilder();
        for (NodeRecord.Builder node : next.getNodesBuilderList()) {
            Report report = reports.get(node.getNode());
            if (report != null) {
                node.setPeerAddress(report.address().getPeerAddress());
            }
        }
        view = next.build();
        addresses = addressesOf(view);
    }

    private static Map<String, String> addressesOf(ControlState state) {
        return state.getNodesList().stream()
                .collect(Collectors.toUnmodifiableMap(NodeRecord::getNode, NodeRecord::getPeerAddress));
    }
}
