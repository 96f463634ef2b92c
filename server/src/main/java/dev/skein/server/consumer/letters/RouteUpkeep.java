package dev.skein.server.consumer.letters;

import dev.skein.core.ChannelName;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.IndexedLetter;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.proto.replication.v1.LetterRoute;
import dev.skein.proto.replication.v1.LetterWatch;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.NamespaceLifecycle;
import dev.skein.server.peer.ControlPlane;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The part of a pass for the shard's letters: each has a watch at its source for as long as both exist. */
record RouteUpkeep(Pass pass, ControlPlane control) {

    /** An empty route tells an erasure of its source to include this shard, also on a node that was down. */
    private static final long EMPTY_ROUTE_MILLIS = TimeUnit.DAYS.toMillis(7);

    private static final long DELETED_STAMP = -1;

    void run() {
        pass.attempt(this::expire);
        for (LetterRoute route : pass.letters().routes()) {
            pass.attempt(() -> close(route));
            pass.attempt(() -> {
                check(route);
                release(route);
            });
        }
    }

    /** Only its letters show the channel of a group that was deleted below feature level 9. */
    private void close(LetterRoute route) {
        String name = ChannelName.parse(route.getChannel()).name();
        if (FeatureGate.level(pass.state()) >= FeatureLevel.SAFE_DEFAULTS
                && route.getReleasedThrough() < route.getLastSerial()
                && !pass.own().getAccess().getDeadLetterChannelsList().contains(name)) {
            pass.commands()
                    .await(control.propose(ControlCommand.newBuilder().setCloseDeadLetterChannel(route.getChannel())));
        }
    }

    /** A letter's own TTL counts from its publication, so it ends a little late. An adopted letter has none. */
    private void expire() {
        long now = pass.letters().nowMillis();
        for (long next = nextExpiry(); next != 0 && next <= now; next = nextExpiry()) {
            pass.commit(LetterCommand.newBuilder().setExpire(true));
        }
    }

    private long nextExpiry() {
        return pass.letters().summary().getNextExpiryMs();
    }

    /** Registers the watches of new letters, or of all after a recovery. Retracts them if the source is deleted. */
    private void check(LetterRoute route) {
        Namespace source = LetterSources.of(pass.state(), route).orElse(null);
        if (source == null && !isSourceDeleted(route)) {
            return;
        }
        long stamp = source == null ? DELETED_STAMP : recoveries();
        LetterRoute.Builder checked = route.toBuilder()
                .setCheckedStamp(stamp)
                .setSourceGeneration(source == null ? route.getSourceGeneration() : source.getGeneration());
        long after =
                Math.max(route.getReleasedThrough(), route.getCheckedStamp() == stamp ? route.getCheckedThrough() : 0);
        forEachPage(route, after, route.getLastSerial(), (watches, through) -> {
            LetterCommand.Builder command = LetterCommand.newBuilder().setCheck(checked.setCheckedThrough(through));
            if (source == null) {
                command.addAllRetract(watches);
            } else {
                pass.sendToSource(source, watches, LetterCommand.Builder::addAllWatch);
            }
            pass.commit(command);
        });
    }

    /** Forgets the letters before the first readable message of their channel. */
    private void release(LetterRoute route) {
        if (route.getReleasedThrough() >= route.getLastSerial()) {
            if (pass.letters().nowMillis() - route.getChangedMs() > EMPTY_ROUTE_MILLIS) {
                pass.commit(LetterCommand.newBuilder().setRelease(route));
            }
            return;
        }
        long gone = pass.replica().extent(route.getChannel()).firstSerial() - 1;
        forEachPage(route, route.getReleasedThrough(), gone, (watches, through) -> {
            LetterSources.of(pass.state(), route)
                    .ifPresent(source -> pass.sendToSource(source, watches, LetterCommand.Builder::addAllUnwatch));
            pass.commit(LetterCommand.newBuilder().setRelease(route.toBuilder().setReleasedThrough(through)));
        });
    }

    private boolean isSourceDeleted(LetterRoute route) {
        return route.hasSourceGeneration()
                && NamespaceLifecycle.isDeleted(pass.state(), route.getSource(), route.getSourceGeneration());
    }

    /** Grows with each forced recovery, which may lose watches and retractions. */
    private long recoveries() {
        return pass.state().getFencedList().stream()
                .mapToLong(node -> node.getStorageIncarnation() + 1)
                .sum();
    }

    /** @param action takes the watches of a page of letters, and the last serial in it */
    private void forEachPage(LetterRoute route, long after, long through, BiConsumer<List<LetterWatch>, Long> action) {
        List<IndexedLetter> page = pass.letters().letters(route, after, through);
        while (!page.isEmpty()) {
            long last = page.getLast().getLetter().getSerial();
            action.accept(page.stream().flatMap(this::watches).toList(), last);
            page = pass.letters().letters(route, last, through);
        }
    }

    private Stream<LetterWatch> watches(IndexedLetter row) {
        return row.getLineage().getOriginsList().stream()
                .map(origin -> LetterWatch.newBuilder()
                        .setOrigin(origin)
                        .setLetter(row.getLetter())
                        .setLetterGeneration(pass.own().getGeneration())
                        .build());
    }
}
