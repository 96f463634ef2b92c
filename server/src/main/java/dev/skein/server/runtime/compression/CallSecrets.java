package dev.skein.server.runtime.compression;

import dev.skein.proto.admin.v1.AuditCopiesGrpc;
import dev.skein.proto.backup.v1.BackupPeerGrpc;
import dev.skein.proto.gossip.v1.GossipGrpc;
import dev.skein.proto.node.v1.LeasesGrpc;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.replication.v1.FetchEntriesRequest;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.proto.replication.v1.LinkFrames;
import dev.skein.proto.replication.v1.NodeLoadGrpc;
import dev.skein.proto.replication.v1.NodeSurveyGrpc;
import dev.skein.proto.replication.v1.RaftLinkGrpc;
import dev.skein.proto.replication.v1.StateCheckGrpc;
import dev.skein.replication.jraft.GroupNames;
import io.grpc.MethodDescriptor;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides which messages of one call may hold a credential. Those of an unknown service do. So do the control group's
 * log and snapshots, which hold webhook secrets and key hashes. Thread-safe.
 */
final class CallSecrets {

    private static final Set<String> COMPRESSED_SERVICES = Set.of(
            AuditCopiesGrpc.SERVICE_NAME,
            BackupPeerGrpc.SERVICE_NAME,
            GossipGrpc.SERVICE_NAME,
            LeasesGrpc.SERVICE_NAME,
            NodeLoadGrpc.SERVICE_NAME,
            NodeServiceGrpc.SERVICE_NAME,
            NodeSurveyGrpc.SERVICE_NAME,
            RaftLinkGrpc.SERVICE_NAME,
            StateCheckGrpc.SERVICE_NAME);

    /** Exceptions within those services. Emulate carries a browser's commands, with its tokens. */
    private static final Set<String> SECRET_METHODS = Set.of(
            NodeServiceGrpc.getEmulateMethod().getFullMethodName(),
            NodeServiceGrpc.getProposeControlMethod().getFullMethodName());

    /** Unanswered requests for a part of a snapshot. They do not name their group, so all of them count. */
    private final Set<Long> snapshotReads = ConcurrentHashMap.newKeySet();

    private volatile boolean wholeCall;

    CallSecrets(MethodDescriptor<?, ?> method) {
        wholeCall = isSecretMethod(method);
    }

    /** False if no message of the method is ever secret. */
    static boolean concern(MethodDescriptor<?, ?> method) {
        return isSecretMethod(method) || RaftLinkGrpc.SERVICE_NAME.equals(method.getServiceName());
    }

    private static boolean isSecretMethod(MethodDescriptor<?, ?> method) {
        return !COMPRESSED_SERVICES.contains(String.valueOf(method.getServiceName()))
                || SECRET_METHODS.contains(method.getFullMethodName());
    }

    /** The callee reports each request before it handles it. */
    void received(Object request) {
        if (request instanceof FetchEntriesRequest fetch) {
            wholeCall = fetch.getGroup().equals(GroupNames.CONTROL);
        } else if (request instanceof LinkFrames frames) {
            for (LinkFrame frame : frames.getFramesList()) {
                if (frame.getKind() == LinkFrame.Kind.GET_FILE) {
                    snapshotReads.add(frame.getCallId());
                }
            }
        }
    }

    /** Call it once for each message that is sent. */
    boolean isSecret(Object message) {
        boolean secret = wholeCall;
        if (message instanceof LinkFrames frames) {
            for (LinkFrame frame : frames.getFramesList()) {
                secret |= frame.getKind() == LinkFrame.Kind.APPEND_ENTRIES
                        && frame.getGroup().equals(GroupNames.CONTROL);
                secret |= !snapshotReads.isEmpty() && snapshotReads.remove(frame.getCallId());
            }
        }
        return secret;
    }
}
