package dev.skein.server.runtime.tls;

import dev.skein.core.Checks;
import dev.skein.core.tls.PeerIdentity;
import dev.skein.proto.gossip.v1.ExchangeRequest;
import dev.skein.proto.gossip.v1.ExchangeResponse;
import dev.skein.proto.node.v1.ProposeControlRequest;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.DiscoverRequest;
import dev.skein.proto.replication.v1.JoinRequest;
import dev.skein.proto.replication.v1.JoinResponse;
import dev.skein.proto.replication.v1.LinkFrames;
import dev.skein.proto.replication.v1.ProposeRequest;
import java.util.List;
import java.util.Optional;

/**
 * What a message says of its sender.
 *
 * @param field where it says so
 * @param node who the sender says it is
 * @param region where; empty: not said
 */
record Claim(String field, String node, String region) {

    static Claim node(String field, String node) {
        return new Claim(field, node, "");
    }

    /** What a request or response between nodes says of its sender. */
    static List<Claim> in(Object message) {
        if (message instanceof LinkFrames frames) {
            return hello(frames);
        } else if (message instanceof ExchangeRequest request) {
            return gossip(request);
        } else if (message instanceof ExchangeResponse response) {
            return List.of(node("from", response.getFrom()));
        } else if (message instanceof JoinRequest request) {
            return List.of(node("node", request.getNode()));
        } else if (message instanceof JoinResponse response) {
            return List.of(node("node", response.getNode()));
        } else if (message instanceof ProposeRequest request) {
            return ownCommand(request);
        } else if (message instanceof ProposeControlRequest request) {
            return of(request.getCommand()).stream().toList();
        } else if (message instanceof DiscoverRequest request) {
            return founder(request);
        }
        return List.of();
    }

    /** A node registers and drains nobody but itself; what else a command does is no matter of identity. */
    static Optional<Claim> of(ControlCommand command) {
        return switch (command.getCommandCase()) {
            case REGISTER_NODE -> {
                var record = command.getRegisterNode().getNode();
                yield Optional.of(new Claim("register_node", record.getNode(), record.getRegion()));
            }
            default -> Optional.empty();
        };
    }

    /** Empty when the sender is who it says. */
    Optional<String> problem(PeerIdentity sender) {
        if (!node.equals(sender.name())) {
            return Optional.of(Checks.text(field, node, sender.name() + ", as in the certificate"));
        }
        return region.isEmpty() || region.equals(sender.region())
                ? Optional.empty()
                : Optional.of(Checks.text("region of " + field, region, sender.region() + ", as in the certificate"));
    }

    /** Only the first message has one, and only that one is looked at by who receives it. */
    private static List<Claim> hello(LinkFrames frames) {
        return frames.hasHello() ? List.of(Claim.node("hello", frames.getHello().getNode())) : List.of();
    }

    private static List<Claim> founder(DiscoverRequest request) {
        var founder = request.getFounder();
        return request.hasFounder() ? List.of(new Claim("founder", founder.getNode(), founder.getRegion())) : List.of();
    }

    private static List<Claim> gossip(ExchangeRequest request) {
        Claim from = Claim.node("from", request.getFrom());
        return request.hasSelf()
                ? List.of(
                        from,
                        new Claim(
                                "self",
                                request.getSelf().getNode(),
                                request.getSelf().getRegion()))
                : List.of(from);
    }

    /** A node registers itself and says of itself that it drains; nothing else comes this way. */
    private static List<Claim> ownCommand(ProposeRequest propose) {
        var command = propose.getCommand();
        return switch (command.getCommandCase()) {
            case REGISTER_NODE -> Claim.of(command).stream().toList();
            case SET_DRAINING ->
                List.of(Claim.node("set_draining", command.getSetDraining().getNode()));
            default -> List.of(Claim.node("command", command.getCommandCase().name()));
        };
    }
}
