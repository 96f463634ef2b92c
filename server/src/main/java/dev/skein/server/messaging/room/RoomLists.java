package dev.skein.server.messaging.room;

import dev.skein.core.ByteBudget;
import dev.skein.proto.client.v1.WatchRoomsRequest;
import dev.skein.server.peer.locate.NamespaceFacts;
import dev.skein.server.runtime.loop.Loop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Keeps users' lists of rooms current. A message causes no write for any participant. Instead, each node learns which
 * rooms have changed, and reads their entries again for the users who watch their lists there. Thread-safe; one loop
 * owns the state.
 */
public final class RoomLists {

    /** Lists that read at once. Reached: the others wait in order, so a large room does not fill the readers' queue. */
    private static final int READING_MAX = 64;

    final RoomReads reads;
    final Loop loop;
    final ByteBudget budget;

    private record Namespace(String name, long epoch) {}

    private final Map<Namespace, NamespaceLists> namespaces = new HashMap<>();
    private final Queue<Supplier<CompletableFuture<?>>> waiting = new ArrayDeque<>();
    private int reading;

    /** @param budget for the names of the watched lists' rooms */
    public RoomLists(RoomReads reads, Loop loop, ByteBudget budget) {
        this.reads = reads;
        this.loop = loop;
        this.budget = budget;
    }

    /**
     * Starts a watch. The caller has checked the permissions and named the user.
     *
     * @return ends the watch; run it on the client's loop
     * @throws IllegalArgumentException if a field is invalid
     * @throws dev.skein.replication.ReplicationException if the namespace has no participants
     */
    public Runnable watch(WatchRoomsRequest request, long share, Loop clientLoop, RoomListSink sink) {
        NamespaceFacts facts = reads.withParticipants(request.getNamespace());
        RoomReads.checkUser("user", request.getUser());
        RoomListWatch watch = new RoomListWatch(RoomReads.roomLimit(request.getLimit()), clientLoop, sink);
        CompletableFuture<UserList> list = CompletableFuture.supplyAsync(
                () -> {
                    UserList joined = of(facts).of(request.getUser(), share);
                    joined.add(watch);
                    return joined;
                },
                loop::execute);
        return () -> {
            watch.close();
            var _ = list.thenAcceptAsync(joined -> joined.remove(watch), loop::execute);
        };
    }

    /** Runs a list's step once it has its turn. The step completes on the loop. */
    void inTurn(Supplier<CompletableFuture<?>> step) {
        waiting.add(step);
        if (reading < READING_MAX) {
            reading++;
            loop.execute(this::runNext);
        }
    }

    void forget(NamespaceFacts facts, NamespaceLists lists) {
        namespaces.remove(new Namespace(facts.name(), facts.epoch()), lists);
    }

    private void runNext() {
        Supplier<CompletableFuture<?>> step = waiting.poll();
        if (step == null) {
            reading--;
        } else {
            var _ = step.get().whenCompleteAsync((done, failure) -> runNext(), loop::execute);
        }
    }

    private NamespaceLists of(NamespaceFacts facts) {
        return namespaces.computeIfAbsent(new Namespace(facts.name(), facts.epoch()), first -> {
            NamespaceLists lists = new NamespaceLists(this, facts);
            loop.execute(lists.feed()::start);
            return lists;
        });
    }
}
