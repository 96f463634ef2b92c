package dev.skein.server.admin.stateless;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.node.v1.ControlFrame;
import dev.skein.proto.node.v1.ControlUpdate;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.control.GroupRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Delta compression of the control state for one stream: a namespace is sent only when it has changed. */
final class ControlFrames {

    /** The namespaces of the last update, and on the receiving side those of the update in progress. */
    private final Map<String, Namespace> namespaces = new HashMap<>();

    private final RevocationFrames revocations;

    ControlFrames(RevocationFrames revocations) {
        this.revocations = revocations;
    }

    /** The frames that bring the receiver from the last encoded state to this one. */
    List<ControlFrame> encode(ControlState state, String sender) {
        List<ControlFrame> frames = new ArrayList<>(revocations.encode(state));
        // A gateway sends no webhooks, so it does not get their secrets.
        List<ConsumerGroup> groups =
                state.getGroupsList().stream().map(GroupRules::redacted).toList();
        ControlUpdate.Builder update = ControlUpdate.newBuilder()
                .setState(state.toBuilder().clearNamespaces().clearGroups().addAllGroups(groups))
                .setNode(sender);
        if (state.hasRevocations()) {
            update.getStateBuilder().getRevocationsBuilder().clearPages();
        }
        for (Namespace namespace : state.getNamespacesList()) {
            String name = namespace.getSpec().getName();
            update.addNamespaces(name);
            if (!namespace.equals(namespaces.put(name, namespace))) {
                frames.add(ControlFrame.newBuilder().setNamespace(namespace).build());
            }
        }
        namespaces.keySet().retainAll(Set.copyOf(update.getNamespacesList()));
        frames.add(ControlFrame.newBuilder().setUpdate(update).build());
        return frames;
    }

    /** The state that this frame completes, if it ends an update. */
    Optional<ControlState> decode(ControlFrame frame) {
        if (frame.hasNamespace()) {
            namespaces.put(frame.getNamespace().getSpec().getName(), frame.getNamespace());
        }
        if (frame.hasRevocations()) {
            revocations.decode(frame.getRevocations());
        }
        if (!frame.hasUpdate()) {
            return Optional.empty();
        }
        ControlState.Builder state = frame.getUpdate().getState().toBuilder();
        for (String name : frame.getUpdate().getNamespacesList()) {
            Namespace namespace = namespaces.get(name);
            if (namespace == null) {
                throw new IllegalArgumentException(Checks.text("namespace", name, "one that the stream has sent"));
            }
            state.addNamespaces(namespace);
        }
        namespaces.keySet().retainAll(Set.copyOf(frame.getUpdate().getNamespacesList()));
        revocations.complete(state);
        return Optional.of(state.build());
    }
}
