package dev.skein.server.peer.locate;

import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.PayloadFormat;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.wire.Errors;
import java.util.List;

/**
 * What serving clients needs to know of a namespace.
 *
 * @param name its name
 * @param epoch the epoch it was created with, which tells it from other namespaces that had its name
 * @param shards number of shards
 * @param homeRegion where its leaders should be
 * @param messageBytesMax largest message
 * @param payload what publishers must send
 * @param changes whether messages can be changed
 * @param placements by shard number; shorter than {@code shards} while placements are missing
 */
public record NamespaceFacts(
        String name,
        long epoch,
        int shards,
        String homeRegion,
        long messageBytesMax,
        PayloadFormat payload,
        boolean changes,
        List<Placement> placements) {

    public NamespaceFacts {
        placements = List.copyOf(placements);
    }

    public boolean requiresJson() {
        return payload == PayloadFormat.PAYLOAD_FORMAT_JSON || payload == PayloadFormat.PAYLOAD_FORMAT_JSON_OBJECT;
    }

    /** The refusal of a request that needs {@link #changes}. */
    public Error changesOff() {
        return Errors.of(Reason.REASON_CHANGES_OFF, Checks.text("namespace", name, "one with the option changes"));
    }

    /** The refusal of a request that needs participants. */
    public Error participantsOff() {
        return Errors.of(
                Reason.REASON_PARTICIPANTS_OFF,
                Checks.text("namespace", name, "one that was created with participants"));
    }

    /**
     * Where a shard's replicas should be.
     *
     * @param voters the first is the preferred leader
     * @param learners copies that do not vote
     */
    public record Placement(List<NodeId> voters, List<NodeId> learners) {

        public static final Placement NONE = new Placement(List.of(), List.of());

        public Placement {
            voters = List.copyOf(voters);
            learners = List.copyOf(learners);
        }
    }
}
