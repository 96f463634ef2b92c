package dev.skein.server.cluster.discovery;

import com.google.common.base.Throwables;
import com.google.common.net.InetAddresses;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.DiscoverRequest;
import dev.skein.proto.replication.v1.DiscoverResponse;
import dev.skein.proto.replication.v1.DiscoveryGrpc;
import dev.skein.server.config.Address;
import dev.skein.wire.Errors;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls all seeds at once, and keeps what came of it. Blocks until one has the wanted cluster or all have ended. */
final class SeedRound {

    /** Longer than the connect timeout, so that only a seed that accepts connections can run into it. */
    private static final long CALL_SECONDS = 5;

    private static final int ADDRESSES_PER_NAME_MAX = 16;
    private static final int OUTCOMES_SHOWN = 5;

    private final Map<String, String> outcomes = new TreeMap<>();
    private Optional<DiscoverResponse> found = Optional.empty();
    private Optional<DiscoverResponse> other = Optional.empty();
    private Optional<String> refusal = Optional.empty();
    private boolean inconclusive;

    private record Call(String address, ListenableFuture<DiscoverResponse> response) {}

    private SeedRound() {}

    static SeedRound run(
            List<String> seeds,
            Function<String, ManagedChannel> channels,
            DiscoverRequest request,
            Predicate<DiscoverResponse> wanted)
            throws InterruptedException {
        SeedRound round = new SeedRound();
        List<ManagedChannel> open = new ArrayList<>();
        BlockingQueue<Call> ended = new LinkedBlockingQueue<>();
        try {
            for (String address :
                    seeds.stream().flatMap(SeedRound::expand).distinct().toList()) {
                ManagedChannel channel = channels.apply(address);
                open.add(channel);
                Call call = new Call(
                        address,
                        DiscoveryGrpc.newFutureStub(channel)
                                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                                .discover(request));
                call.response.addListener(() -> ended.add(call), MoreExecutors.directExecutor());
            }
            for (int i = 0; i < open.size() && round.found.isEmpty(); i++) {
                round.take(ended.take(), wanted);
            }
        } finally {
            open.forEach(ManagedChannel::shutdownNow);
        }
        return round;
    }

    /** The wanted cluster. */
    Optional<DiscoverResponse> found() {
        return found;
    }

    /** A cluster of the right name that was not wanted. */
    Optional<DiscoverResponse> other() {
        return other;
    }

    /** What a seed of a cluster with another name said. */
    Optional<String> refusal() {
        return refusal;
    }

    /** Whether a seed runs but did not say whether it has a cluster: it is slow, or of an earlier release. */
    boolean isInconclusive() {
        return inconclusive;
    }

    /** The outcomes for the first few seeds. */
    String summary() {
        return outcomes.entrySet().stream()
                .limit(OUTCOMES_SHOWN)
                .map(outcome -> outcome.getKey() + ": " + outcome.getValue())
                .collect(Collectors.joining("; "));
    }

    private void take(Call call, Predicate<DiscoverResponse> wanted) throws InterruptedException {
        try {
            DiscoverResponse response = call.response.get();
            if (response.getHash().isEmpty()) {
                outcomes.put(call.address, "has no cluster yet");
            } else if (wanted.test(response)) {
                found = Optional.of(response);
            } else {
                other = Optional.of(response);
            }
        } catch (ExecutionException failed) {
            Error error = Errors.fromThrowable(failed);
            if (error != null && error.getReason() == Reason.REASON_CLUSTER_MISMATCH) {
                refusal = Optional.of(error.getText());
            }
            Status status = Status.fromThrowable(failed);
            inconclusive |= status.getCode() != Status.Code.UNAVAILABLE;
            outcomes.put(call.address, error != null ? error.getText() : describe(status));
        }
    }

    private static String describe(Status status) {
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return "runs a release without discovery, or is not a peer port";
        }
        Throwable cause = status.getCause();
        if (cause != null && Throwables.getRootCause(cause) instanceof UnknownHostException) {
            return "the name does not resolve";
        }
        return String.valueOf(cause == null ? status.getDescription() : cause.getMessage());
    }

    /** A channel would use only one address of a name, and that node may be the one without a cluster. */
    private static Stream<String> expand(String seed) {
        try {
            InetAddress[] all = InetAddress.getAllByName(Address.host(seed));
            // Each round tries other addresses of a long list.
            Collections.shuffle(Arrays.asList(all));
            return all.length == 1
                    ? Stream.of(seed)
                    : Arrays.stream(all)
                            .limit(ADDRESSES_PER_NAME_MAX)
                            .map(address -> InetAddresses.toUriString(address) + ":" + Address.port(seed));
        } catch (UnknownHostException notYet) {
            return Stream.of(seed);
        }
    }
}
