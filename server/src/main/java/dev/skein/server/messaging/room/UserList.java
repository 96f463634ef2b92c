package dev.skein.server.messaging.room;

import com.google.common.collect.Sets;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.ListedRoom;
import dev.skein.proto.client.v1.RoomListUpdate;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.RankQuery;
import dev.skein.server.peer.Requester;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one user's list current for all their clients on this node. It knows the names of the user's rooms, and reads a
 * room's entry again when that has changed. It has one read in flight at most. Owned by the loop of the lists.
 *
 * <p>No change is missed, because a room is followed before its entry is read, and a read includes everything that the
 * feed has reported.
 */
final class UserList {

    /** Between two updates for a client. */
    private static final long PAUSE_MILLIS = 200;

    private static final long RETRY_MILLIS = 2_000;

    final String user;
    final Set<String> rooms = new HashSet<>();

    private final NamespaceLists namespace;
    private final Requester client;
    private final Loop loop;
    private final List<RoomListWatch> watches = new ArrayList<>(1);
    private final Map<RoomListWatch, EntryPace> paces = new HashMap<>(2);
    private boolean loaded;
    private boolean busy;
    private boolean restartDue;

    /** Counts what may have added rooms, so that a read that began before does not drop one. */
    private long ownChanges;

    UserList(NamespaceLists namespace, String user, Requester client, Loop loop) {
        this.namespace = namespace;
        this.user = user;
        this.client = client;
        this.loop = loop;
    }

    void add(RoomListWatch watch) {
        if (watches.size() == Limits.ROOM_WATCHES_MAX) {
            String expected = "at most " + Limits.ROOM_WATCHES_MAX + " on a node";
            watch.end(Errors.of(
                    Reason.REASON_QUOTA_EXCEEDED,
                    Checks.text("watches of this user's list", watches.size() + 1, expected)));
            return;
        }
        watches.add(watch);
        paces.put(watch, new EntryPace(loop, channel -> {
            watch.changed(channel);
            proceed();
        }));
        proceed();
    }

    void remove(RoomListWatch watch) {
        watches.remove(watch);
        Optional.ofNullable(paces.remove(watch)).ifPresent(EntryPace::close);
        proceed();
    }

    /** A room that it follows has changed. One that waits for its turn is read then anyway. */
    void changed(String channel) {
        paces.forEach((watch, pace) -> {
            if (!pace.isWaiting(channel)) {
                watch.changed(channel);
            }
        });
        proceed();
    }

    /** The user's own state in a room has changed, perhaps in a new one. */
    void ownChanged(String channel) {
        ownChanges++;
        namespace.follow(this, List.of(channel));
        watches.forEach(watch -> watch.changed(channel));
        proceed();
    }

    void restart() {
        loaded = false;
        ownChanges++;
        watches.forEach(watch -> watch.needsPage = true);
        proceed();
    }

    void shardFailed() {
        watches.forEach(watch -> watch.needsPartial = true);
        proceed();
    }

    void end(Error error) {
        watches.forEach(watch -> watch.end(error));
        watches.clear();
        paces.values().forEach(EntryPace::close);
        paces.clear();
        proceed();
    }

    private void proceed() {
        if (busy) {
            return;
        }
        if (watches.isEmpty()) {
            namespace.forget(this);
        } else if (namespace.feed().isStarted() && (!loaded || next() != null)) {
            busy = true;
            namespace.inTurn(this::step);
        }
    }

    private @Nullable RoomListWatch next() {
        return watches.stream().filter(RoomListWatch::hasWork).findFirst().orElse(null);
    }

    private CompletableFuture<?> step() {
        RoomListWatch watch = next();
        ListReader reader = namespace.reader(user, client);
        if (!loaded && !watches.isEmpty()) {
            return load(reader);
        }
        if (watch == null) {
            return then(CompletableFuture.completedFuture(true), nothing -> {}, () -> {});
        }
        // The other clients come first next time.
        watches.remove(watch);
        watches.add(watch);
        EntryPace pace = Objects.requireNonNull(paces.get(watch));
        boolean behind = watch.hasBacklog() || pace.waitingRemovals() > RoomListWatch.BACKLOG_ROOMS;
        if ((watch.needsPage || behind) && pace.admitsPage()) {
            return page(reader, watch);
        }
        if (watch.hasUpdate()) {
            return update(reader, watch, watch.takeChanged(pace::wasSent));
        }
        return then(CompletableFuture.completedFuture(watch), this::pause, () -> {});
    }

    private CompletableFuture<?> load(ListReader reader) {
        loaded = true;
        long changesBefore = ownChanges;
        return then(
                reader.rank(RankQuery.newBuilder().setLimit(Integer.MAX_VALUE).build()),
                ranked -> {
                    List<String> found = ranked.found().stream()
                            .map(room -> room.getChannel())
                            .toList();
                    if (!ranked.partial() && changesBefore == ownChanges) {
                        Sets.difference(rooms, Set.copyOf(found))
                                .immutableCopy()
                                .forEach(channel -> namespace.unfollow(this, channel));
                    }
                    namespace.follow(this, found);
                    restartIfFailed(ranked.partial());
                },
                () -> loaded = false);
    }

    private CompletableFuture<?> page(ListReader reader, RoomListWatch watch) {
        if (watch.beginPage()) {
            // Nobody has looked whether the user has left those rooms.
            loaded = false;
        }
        return then(
                reader.page("", watch.limit),
                page -> {
                    Optional.ofNullable(paces.get(watch)).ifPresent(pace -> pace.reset(page.getRoomsList()));
                    send(
                            watch,
                            RoomListUpdate.newBuilder()
                                    .setReset(true)
                                    .addAllRooms(page.getRoomsList())
                                    .setNext(page.getNext())
                                    .setPartial(page.getPartial()));
                    restartIfFailed(page.getPartial());
                },
                () -> watch.needsPage = true);
    }

    private CompletableFuture<?> update(ListReader reader, RoomListWatch watch, List<String> channels) {
        long changesBefore = ownChanges;
        return then(
                reader.listed(channels),
                listed -> {
                    Set<String> present = listed.found().stream()
                            .map(ListedRoom::getRoom)
                            .map(room -> room.getChannel())
                            .collect(Collectors.toSet());
                    // A room that is missing from a partial result may only be unavailable.
                    Set<String> removed = listed.partial() ? Set.of() : Sets.difference(Set.copyOf(channels), present);
                    if (changesBefore == ownChanges) {
                        removed.forEach(channel -> namespace.unfollow(this, channel));
                    }
                    sendInTurn(watch, listed.found(), removed, listed.partial());
                    restartIfFailed(listed.partial());
                    if (listed.partial()) {
                        watch.needsPage = true;
                    }
                },
                () -> channels.forEach(watch::changed));
    }

    /** The feed restarts the list when a shard is back, but it knows nothing of a single read that has failed. */
    private void restartIfFailed(boolean partial) {
        if (partial && !restartDue && !namespace.feed().lacksShards()) {
            restartDue = true;
            loop.schedule(RETRY_MILLIS, () -> {
                restartDue = false;
                restart();
            });
        }
    }

    private void sendInTurn(RoomListWatch watch, List<ListedRoom> found, Set<String> removed, boolean partial) {
        EntryPace pace = paces.get(watch);
        if (pace == null) {
            return;
        }
        RoomListUpdate.Builder update = RoomListUpdate.newBuilder().setPartial(partial);
        found.stream().filter(pace::admits).map(ListReader::forClient).forEach(update::addRooms);
        removed.stream().filter(pace::admitsRemoval).forEach(update::addRemoved);
        boolean allWait = update.getRoomsCount() + update.getRemovedCount() == 0 && found.size() + removed.size() > 0;
        if (!allWait || isPartial(partial)) {
            send(watch, update);
        } else {
            pause(watch);
        }
    }

    private void pause(RoomListWatch watch) {
        watch.sending = true;
        resumeLater(watch);
    }

    private void send(RoomListWatch watch, RoomListUpdate.Builder update) {
        watch.sending = true;
        watch.send(update.setPartial(isPartial(update.getPartial())).build(), () -> resumeLater(watch));
    }

    private boolean isPartial(boolean ofRead) {
        return ofRead || restartDue || namespace.feed().lacksShards();
    }

    private void resumeLater(RoomListWatch watch) {
        loop.schedule(PAUSE_MILLIS, () -> {
            watch.sending = false;
            proceed();
        });
    }

    /** Handles a read's outcome on the loop, and then looks for more work: after a pause if it has failed. */
    private <T> CompletableFuture<?> then(CompletableFuture<T> read, Consumer<T> succeeded, Runnable failed) {
        return read.handleAsync(
                (result, failure) -> {
                    if (failure == null) {
                        succeeded.accept(result);
                        idle();
                    } else {
                        failed.run();
                        loop.schedule(RETRY_MILLIS, this::idle);
                    }
                    return true;
                },
                loop::execute);
    }

    private void idle() {
        busy = false;
        proceed();
    }
}
