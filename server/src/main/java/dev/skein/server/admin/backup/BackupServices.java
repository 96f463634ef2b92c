package dev.skein.server.admin.backup;

import com.google.common.hash.Hashing;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.backup.v1.BackupGrpc;
import dev.skein.proto.backup.v1.BackupPeerGrpc;
import dev.skein.proto.backup.v1.BeginBackupRequest;
import dev.skein.proto.backup.v1.BeginBackupResponse;
import dev.skein.proto.backup.v1.BeginRestoreRequest;
import dev.skein.proto.backup.v1.BeginRestoreResponse;
import dev.skein.proto.backup.v1.ExportKeysRequest;
import dev.skein.proto.backup.v1.ExportKeysResponse;
import dev.skein.proto.backup.v1.ExportRequest;
import dev.skein.proto.backup.v1.ExportResponse;
import dev.skein.proto.backup.v1.FinishRestoreRequest;
import dev.skein.proto.backup.v1.FinishRestoreResponse;
import dev.skein.proto.backup.v1.ImportKeysRequest;
import dev.skein.proto.backup.v1.ImportKeysResponse;
import dev.skein.proto.backup.v1.ImportRequest;
import dev.skein.proto.backup.v1.ImportResponse;
import dev.skein.proto.backup.v1.RecordBackupRequest;
import dev.skein.proto.backup.v1.RecordBackupResponse;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.RecordBackup;
import dev.skein.replication.Replication;
import dev.skein.server.peer.ControlPlane;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.Reply;
import dev.skein.server.runtime.NodeContext;
import io.grpc.BindableService;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** Serves backups and restores: all calls on the client port, and the forwarded ones on the peer port. */
public final class BackupServices implements AutoCloseable {

    private final NodeContext context;
    private final Replication replication;
    private final ShardExports exports;
    private final ShardImports imports;
    private final Restores restores;
    private final KeyCopies keys;
    private final GroupCopies groups;
    private final ControlPlane control;

    public BackupServices(NodeContext context, Replication replication, ControlPlane control, PeerCalls peers) {
        this.context = context;
        this.control = control;
        this.replication = replication;
        Replicas replicas = new Replicas(context.self().id(), replication);
        this.exports = new ShardExports(replicas, peers);
        this.imports = new ShardImports(replicas, peers);
        this.groups = new GroupCopies(
                replication, control, context.config().node().webhooks().allow(), context.time());
        this.restores = new Restores(context.config().cluster().regions(), replication, control, groups);
        this.keys = new KeyCopies(replication, control, context.time());
    }

    public BindableService forClients() {
        return new ClientService();
    }

    public BindableService forPeers() {
        return new PeerService();
    }

    @Override
    public void close() {
        exports.close();
    }

    private BeginBackupResponse describe(BeginBackupRequest request) {
        ControlState state = replication.control();
        BeginBackupResponse.Builder response = BeginBackupResponse.newBuilder()
                .setClusterId(context.clusterId())
                .setRecordsBackups(true)
                .setWithoutControlLeader(replication.controlLeader().isEmpty())
                .setTimeMs(context.time().wallMillis())
                .addAllGroups(GroupCopies.export(state, request.getNamespacesList()));
        response.getControlBuilder()
                .setVersion(state.getVersion())
                .addAllRecoveries(state.getRecoveriesList())
                .setRecordsRecoveries(true);
        for (NodeRecord node : state.getNodesList()) {
            if (!node.getStorageId().isEmpty()) {
                byte[] id = node.getStorageId().toByteArray();
                response.getControlBuilder()
                        .addStorages(Hashing.sha256().hashBytes(id).asLong());
            }
        }
        for (Namespace namespace : state.getNamespacesList()) {
            if (namespace.getRestoring()) {
                response.putRestoring(namespace.getSpec().getName(), namespace.getEpoch());
            } else {
                response.addNamespaces(namespace.toBuilder().clearPlacements());
            }
        }
        return response.build();
    }

    private final class ClientService extends BackupGrpc.BackupImplBase {

        @Override
        public void beginBackup(BeginBackupRequest request, StreamObserver<BeginBackupResponse> caller) {
            Reply.async(caller, () -> CompletableFuture.completedFuture(describe(request)));
        }

        @Override
        public void export(ExportRequest request, StreamObserver<ExportResponse> caller) {
            exports.serve(request, (ServerCallStreamObserver<ExportResponse>) caller, true);
        }

        @Override
        public void exportKeys(ExportKeysRequest request, StreamObserver<ExportKeysResponse> caller) {
            Reply.async(caller, () -> CompletableFuture.completedFuture(keys.export(request)));
        }

        @Override
        public void recordBackup(RecordBackupRequest request, StreamObserver<RecordBackupResponse> caller) {
            RecordBackup.Builder backup = RecordBackup.newBuilder().setTimeMs(request.getTimeMs());
            replication.control().getNamespacesList().stream()
                    .map(namespace -> namespace.getSpec().getName())
                    .filter(request::containsEpochs)
                    .forEach(name -> backup.putEpochs(name, request.getEpochsOrThrow(name)));
            Reply.async(
                    caller,
                    () -> control.propose(ControlCommand.newBuilder().setRecordBackup(backup))
                            .thenApply(done -> RecordBackupResponse.getDefaultInstance()));
        }

        @Override
        public void beginRestore(BeginRestoreRequest request, StreamObserver<BeginRestoreResponse> caller) {
            Reply.async(caller, () -> restores.begin(request));
        }

        @Override
        public void import_(ImportRequest request, StreamObserver<ImportResponse> caller) {
            Reply.async(caller, () -> imports.atLeader(request));
        }

        @Override
        public void finishRestore(FinishRestoreRequest request, StreamObserver<FinishRestoreResponse> caller) {
            Reply.async(caller, () -> restores.finish(request));
        }

        @Override
        public void importKeys(ImportKeysRequest request, StreamObserver<ImportKeysResponse> caller) {
            Reply.async(caller, () -> keys.add(request.getKeys()));
        }
    }

    private final class PeerService extends BackupPeerGrpc.BackupPeerImplBase {

        @Override
        public void export(ExportRequest request, StreamObserver<ExportResponse> caller) {
            exports.serve(request, (ServerCallStreamObserver<ExportResponse>) caller, false);
        }

        @Override
        public void import_(ImportRequest request, StreamObserver<ImportResponse> caller) {
            Reply.async(caller, () -> imports.here(request));
        }
    }
}
