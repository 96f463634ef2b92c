package dev.skein.server.messaging.presence;

import com.google.common.collect.Iterables;
import dev.skein.core.Limits;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.Presence;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.PresenceEnter;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.presence.MemberCounts;
import dev.skein.replication.presence.MemberPage;
import dev.skein.replication.shard.presence.PresenceShape;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.messaging.source.Sources;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.NamespaceFacts;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import dev.skein.wire.Errors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Presence for both front ends: enters and removes this node's clients, and reads and watches a channel's members. The
 * shards get changes asynchronously, so a read first waits for this node's own changes. Thread-safe.
 */
public final class PresenceDesk implements AutoCloseable {

    /** How long an answer waits for what this node's own clients did. */
    private static final long TOLD_MILLIS_MAX = 1_500;

    private static final long END_MILLIS_MAX = 1_000;

    private final PresenceProposals proposals;
    private final ShardMap shards;
    private final ChannelReads reads;
    private final MemberFeeds feeds;
    private final JoinRates joins;
    private final Loops loops;
    private final TimeSource time;
    private final long life = UUID.randomUUID().getMostSignificantBits();

    // Keyed by shards that exist, so their number is limited.
    private final Map<ShardId, ShardDesk> desks = new ConcurrentHashMap<>();

    public PresenceDesk(
            PresenceProposals proposals,
            ShardMap shards,
            Sources sources,
            ChannelReads reads,
            Loops loops,
            TimeSource time) {
        this.proposals = proposals;
        this.reads = reads;
        this.feeds = new MemberFeeds(sources, loops, time);
        this.joins = new JoinRates(time);
        this.shards = shards;
        this.loops = loops;
        this.time = time;
    }

    /** A channel with presence, by its full name, and the epoch that its namespace was created with. */
    public record Place(ShardId shard, String channel, Presence options, long namespaceEpoch) {}

    /** Both front ends count a user's joins here. */
    public JoinRates joins() {
        return joins;
    }

    /** Whether the place's namespace has been deleted. */
    public boolean isDeleted(Place place) {
        return !shards.exists(place.shard().namespace(), place.namespaceEpoch());
    }

    /** Forgets this node's members of deleted namespaces. Call it after each change of the shard map. */
    public void namespacesChanged() {
        desks.forEach((shard, desk) -> {
            if (!shards.exists(shard.namespace(), desk.namespaceEpoch()) && desks.remove(shard, desk)) {
                desk.abandon();
            }
        });
    }

    /** Empty when there is no such channel, or its namespace has presence off. */
    public Optional<Place> find(String written) {
        try {
            return place(shards.locate(written));
        } catch (ReplicationException unknown) {
            return Optional.empty();
        }
    }

    /** @throws ReplicationException when there is no such channel, or its namespace has presence off */
    public Place require(String written) {
        ShardMap.Located channel = shards.locate(written);
        return place(channel)
                .orElseThrow(() -> new ReplicationException(Errors.of(
                        Reason.REASON_PRESENCE_OFF,
                        "namespace: " + channel.name().namespace()
                                + " (expected: one with presence enabled; see skein namespaces update --presence)")));
    }

    private Optional<Place> place(ShardMap.Located channel) {
        return shards.presence(channel.name().namespace())
                .map(options -> new Place(channel.shard(), channel.name().full(), options, channel.namespaceEpoch()));
    }

    /** Reads pages of up to {@code max} members after that client, until there are no more or there are enough. */
    public CompletableFuture<List<MemberPage>> members(
            String written, String after, int max, Predicate<List<MemberPage>> enough, Requester requester) {
        ChannelReads own = reads.onBehalfOf(requester);
        return read(
                written,
                place -> pages(
                        from -> own.members(place.shard(), place.channel(), from, max),
                        after,
                        enough,
                        new ArrayList<>()));
    }

    private CompletableFuture<List<MemberPage>> pages(
            Function<String, CompletableFuture<MemberPage>> read,
            String after,
            Predicate<List<MemberPage>> enough,
            List<MemberPage> pages) {
        return read.apply(after).thenCompose(page -> {
            pages.add(page);
            return page.more() && !page.members().isEmpty() && !enough.test(pages)
                    ? pages(read, Iterables.getLast(page.members()).client(), enough, pages)
                    : CompletableFuture.completedFuture(pages);
        });
    }

    public CompletableFuture<MemberCounts> counts(String written, Requester requester) {
        return read(written, place -> reads.onBehalfOf(requester).memberCounts(place.shard(), place.channel()));
    }

    private <T> CompletableFuture<T> read(String written, Function<Place, CompletableFuture<T>> read) {
        return CompletableFuture.completedFuture(written)
                .thenApply(this::require)
                .thenCompose(place -> told(place.shard()).thenCompose(told -> read.apply(place)));
    }

    /** Reports joins and leaves to the listener, on the loop, until the result is run. */
    public Runnable watch(Place place, Loop loop, MemberFeeds.Listener listener) {
        return feeds.watch(place.shard(), place.channel(), loop, listener);
    }

    /** A client is in a channel from now on, or looks like this; empty, or why it can't be. */
    public Optional<Error> enter(ShardId shard, PresenceEnter enter) {
        Optional<Error> malformed = PresenceShape.malformed(enter);
        if (malformed.isEmpty()) {
            desk(shard).enter(enter);
        }
        return malformed;
    }

    /** A client's stream has ended. It may enter at another node before it leaves here. */
    public void disconnected(Place place, String client) {
        if (!isDeleted(place)) {
            desk(place.shard()).disconnected(place.channel(), client);
        }
    }

    /** A client is in a channel no more. */
    public void leave(Place place, String client) {
        if (!isDeleted(place)) {
            desk(place.shard()).leave(place.channel(), client);
        }
    }

    /** Completes when the shard has heard of what clients here did so far, however long that takes. */
    public CompletableFuture<Void> heard(ShardId shard) {
        ShardDesk desk = desks.get(shard);
        return desk == null ? CompletableFuture.completedFuture(null) : desk.told();
    }

    /** Completes when the shard has heard of what clients here did so far, or when that takes too long. */
    private CompletableFuture<Void> told(ShardId shard) {
        ShardDesk desk = desks.get(shard);
        if (desk == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> told = desk.told();
        Loop.Timer limit =
                loop(shard).schedule(TOLD_MILLIS_MAX, () -> told.completeExceptionally(new TimeoutException()));
        return told.whenComplete((done, failure) -> limit.cancel()).exceptionally(late -> null);
    }

    /** All members of this node leave. Waits a moment for the shards to hear so; else they leave with their lease. */
    @Override
    public void close() {
        CompletableFuture<?>[] ends =
                desks.values().stream().map(ShardDesk::close).toArray(CompletableFuture<?>[]::new);
        if (ends.length > 0) {
            CompletableFuture.allOf(ends)
                    .completeOnTimeout(null, END_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    private ShardDesk desk(ShardId shard) {
        return desks.computeIfAbsent(
                shard,
                wanted -> new ShardDesk(
                        wanted,
                        shards.namespace(wanted.namespace())
                                .map(NamespaceFacts::epoch)
                                .orElse(0L),
                        life,
                        loop(wanted),
                        time,
                        proposals,
                        () -> leaseMillis(wanted),
                        () -> shards.presence(wanted.namespace()).isPresent()));
    }

    private Loop loop(ShardId shard) {
        return loops.of(shard.hashCode());
    }

    private long leaseMillis(ShardId shard) {
        long millis = shards.presence(shard.namespace())
                .map(presence -> presence.getLeaseMs())
                .orElse(0L);
        return millis == 0 ? Limits.PRESENCE_LEASE_MS_DEFAULT : millis;
    }
}
