package dev.skein.server.grpc;

import dev.skein.core.Limits;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.Welcome;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.Caller;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.messaging.NodeIdentity;
import dev.skein.server.messaging.fanout.Fanout;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.server.messaging.session.SessionLimits;
import dev.skein.server.messaging.session.SessionRegistry;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Admits gRPC streams into the node's {@link SessionRegistry}. Thread-safe. */
final class Sessions {

    private static final long SWEEP_MILLIS = 250;

    private final Parts parts;
    private final Loops loops;
    private final SessionRegistry registry;
    private final AtomicInteger opened = new AtomicInteger();

    Sessions(MessagingServices messaging) {
        MessagingServices.Parts node = messaging.parts();
        loops = messaging.loops();
        registry = messaging.sessions();
        SessionRegistry.Group open = registry.newGroup(SWEEP_MILLIS);
        HeartbeatIntervals heartbeats =
                new HeartbeatIntervals(node.sessionLimits().heartbeatMillis(), loops.sharedCount());
        parts = new Parts(
                node.self(),
                messaging.publishing(),
                messaging.fanout(),
                node.time(),
                node.sessionLimits(),
                heartbeats,
                open);
        node.metrics().gauge("sessions.open", () -> open::count);
        node.metrics().gauge("sessions.subscriptions", () -> open::subscriptions);
    }

    /**
     * A new stream; empty when it was refused.
     *
     * @param caller whose it is; null: access isn't controlled
     * @param kind creates the stream once it is admitted
     */
    <S extends ClientStream> Optional<S> open(
            StreamTransport transport, @Nullable Caller caller, Function<Admission, S> kind) {
        Optional<Error> refusal =
                registry.refusal().or(() -> Optional.ofNullable(caller).map(Caller::openStream));
        if (refusal.isPresent()) {
            parts.publishing().metrics().rejected(refusal.get().getReason());
            transport.fail(refusal.get());
            return Optional.empty();
        }
        int number = opened.incrementAndGet();
        S session = kind.apply(new Admission(number, parts, loops.here(number), transport, caller));
        if (caller != null) {
            caller.onDisconnected(
                    () -> session.loop().execute(() -> session.tick(parts.time().nanoTime(), false)));
        }
        parts.open().add(session);
        session.loop().execute(() -> {
            if (!session.ended && registry.charge(session, caller)) {
                session.begin();
                parts.open().redirectIfRefusing(session);
            }
        });
        return Optional.of(session);
    }

    /** An admitted stream; the caller is null if access isn't controlled. */
    record Admission(
            int number,
            Parts parts,
            Loop loop,
            StreamTransport transport,
            @Nullable Caller caller) {}

    /** What every session needs. */
    record Parts(
            NodeIdentity self,
            Publisher.Parts publishing,
            Fanout fanout,
            TimeSource time,
            SessionLimits limits,
            HeartbeatIntervals heartbeats,
            SessionRegistry.Group open) {

        Welcome welcome(@Nullable Caller caller, long heartbeatMillis) {
            return Welcome.newBuilder()
                    .setVersion(1)
                    .setClusterId(self.clusterId())
                    .setNode(self.node().value())
                    .setRegion(self.region())
                    .setZone(self.zone())
                    .setIsolated(open.isNodeIsolated())
                    .setUser(caller != null && caller.rights().isUser() ? caller.user() : "")
                    .setCredentialExpiresInMs(caller == null ? 0 : caller.expiresInMillis())
                    .setHeartbeatMs((int) heartbeatMillis)
                    .setLimits(dev.skein.proto.client.v1.SessionLimits.newBuilder()
                            .setSubscriptions(limits.subscriptionsMax())
                            .setPublishesInFlight(Limits.PUBLISHES_IN_FLIGHT_MAX)
                            .setPublishBytesInFlight(Limits.PUBLISH_BYTES_IN_FLIGHT_MAX)
                            .setMessagesPerPublish(Limits.MESSAGES_PER_PUBLISH_MAX)
                            .setPublishBytes(Limits.PUBLISH_BYTES_MAX))
                    .build();
        }
    }
}
