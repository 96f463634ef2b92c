package dev.skein.router.tls;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.core.tls.PeerIdentity;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.gossip.v1.ExchangeRequest;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.wire.Errors;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Lets a caller gossip with a router only as the node, gateway or router that its certificate names. */
final class GossipGuard implements ServerInterceptor {

    private final Consumer<String> refused;

    GossipGuard(Consumer<String> refused) {
        this.refused = refused;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Optional<PeerIdentity> peer = certified(call).filter(named -> named.role() != PeerIdentity.Role.CLIENT);
        if (peer.isEmpty()) {
            refuse(call, Checks.text("certificate", "none, or a client's", "one of a node of this cluster"));
            return new ServerCall.Listener<>() {};
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean over;

            @Override
            public void onMessage(Q message) {
                if (over) {
                    return;
                }
                MemberRecord self = ((ExchangeRequest) message).getSelf();
                over = !names(peer.get(), self);
                if (over) {
                    refuse(
                            call,
                            Checks.text(
                                    "self",
                                    Printable.excerpt(self.getNode()),
                                    peer.get().uri()));
                } else {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!over) {
                    super.onHalfClose();
                }
            }
        };
    }

    private static boolean names(PeerIdentity peer, MemberRecord self) {
        boolean named = peer.name().equals(self.getNode());
        return peer.region().equals(self.getRegion())
                && switch (peer.role()) {
                    case NODE -> named;
                    case GATEWAY -> self.getGateway();
                    case ROUTER -> named && self.getRouterOnly();
                    case CLIENT -> false;
                };
    }

    private static Optional<PeerIdentity> certified(ServerCall<?, ?> call) {
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            return session == null
                    ? Optional.empty()
                    : PeerIdentity.of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException none) {
            return Optional.empty();
        }
    }

    private void refuse(ServerCall<?, ?> call, String problem) {
        refused.accept("gossip: " + problem);
        StatusRuntimeException error = Errors.toStatus(Errors.of(Reason.REASON_IDENTITY_REFUSED, problem));
        call.close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
    }
}
