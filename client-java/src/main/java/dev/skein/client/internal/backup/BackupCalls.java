package dev.skein.client.internal.backup;

import static dev.skein.client.internal.backup.format.FileThreads.await;

import dev.skein.client.Reason;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.grpc.AdminCalls;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.backup.v1.BackupGrpc;
import dev.skein.proto.backup.v1.BeginBackupRequest;
import dev.skein.proto.backup.v1.BeginBackupResponse;
import dev.skein.proto.backup.v1.BeginRestoreRequest;
import dev.skein.proto.backup.v1.BeginRestoreResponse;
import dev.skein.proto.backup.v1.ExportKeysRequest;
import dev.skein.proto.backup.v1.ExportKeysResponse;
import dev.skein.proto.backup.v1.ExportRequest;
import dev.skein.proto.backup.v1.FinishRestoreRequest;
import dev.skein.proto.backup.v1.FinishRestoreResponse;
import dev.skein.proto.backup.v1.ImportKeysRequest;
import dev.skein.proto.backup.v1.ImportKeysResponse;
import dev.skein.proto.backup.v1.ImportRequest;
import dev.skein.proto.backup.v1.ImportResponse;
import dev.skein.proto.backup.v1.Keys;
import dev.skein.proto.backup.v1.RecordBackupRequest;
import dev.skein.proto.backup.v1.RecordBackupResponse;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** The calls of the Backup service. All of them may be repeated. Thread-safe. */
final class BackupCalls {

    /** A transfer outlasts several timeouts, so that an election or a busy shard does not end hours of work. */
    private static final int TIMEOUTS_OF_A_TRANSFER = 6;

    private final AdminCalls calls;
    private final AdminCalls transfers;

    BackupCalls(AdminCalls calls) {
        this.calls = calls;
        Duration patience = calls.timeout().multipliedBy(TIMEOUTS_OF_A_TRANSFER);
        this.transfers = new AdminCalls(calls.requests(), calls.callbacks(), patience, calls.endpoint());
    }

    BeginBackupResponse beginBackup(List<String> namespaces) {
        var request =
                BeginBackupRequest.newBuilder().addAllNamespaces(namespaces).build();
        return await(send(calls, (stub, answer) -> stub.beginBackup(request, answer)));
    }

    /** Returns once a replica has sent the first chunk. */
    ExportStream export(ExportRequest request) {
        ExportStream stream = new ExportStream(transfers.timeout());
        CompletableFuture<Boolean> opened = transfers.send(
                true, (channel, millis, answer) -> BackupGrpc.newStub(channel).export(request, stream.attempt(answer)));
        try {
            stream.awaitOpen(opened);
            return stream;
        } catch (RuntimeException failed) {
            opened.cancel(true);
            stream.close();
            throw failed;
        }
    }

    void recordBackup(RecordBackupRequest request) {
        await(this.<RecordBackupResponse>send(calls, (stub, answer) -> stub.recordBackup(request, answer)));
    }

    ExportKeysResponse exportKeys(int page, boolean withKeys) {
        var request = ExportKeysRequest.newBuilder()
                .setPaged(true)
                .setPage(page)
                .setWithoutKeys(!withKeys)
                .build();
        return await(send(calls, (stub, answer) -> stub.exportKeys(request, answer)));
    }

    BeginRestoreResponse beginRestore(BeginRestoreRequest request) {
        return await(send(calls, (stub, answer) -> stub.beginRestore(request, answer)));
    }

    /** The id of the restore that is filling a namespace. Earlier releases do not tell it. */
    Optional<String> unfinishedRestore(String namespace) {
        BeginRestoreRequest.Builder request =
                BeginRestoreRequest.newBuilder().setRestoreId("none").setValidateOnly(true);
        request.getSpecBuilder().setName(namespace);
        try {
            beginRestore(request.build());
            return Optional.empty();
        } catch (SkeinException refused) {
            if (refused.reason() != Reason.ALREADY_EXISTS) {
                throw refused;
            }
            return Optional.ofNullable(refused.metadata().get("restore_id"));
        }
    }

    CompletableFuture<ImportResponse> importBatch(ImportRequest request) {
        return send(transfers, (stub, answer) -> stub.import_(request, answer));
    }

    FinishRestoreResponse finishRestore(String namespace, String restoreId, List<CreateGroupRequest> groups) {
        var request = FinishRestoreRequest.newBuilder()
                .setNamespace(namespace)
                .setRestoreId(restoreId)
                .addAllGroups(groups)
                .build();
        return await(
                this.<FinishRestoreResponse>send(transfers, (stub, answer) -> stub.finishRestore(request, answer)));
    }

    ImportKeysResponse importKeys(Keys keys) {
        var request = ImportKeysRequest.newBuilder().setKeys(keys).build();
        return await(send(transfers, (stub, answer) -> stub.importKeys(request, answer)));
    }

    /** An attempt gets the whole timeout: a large request on a slow link would never fit the usual few seconds. */
    private <T> CompletableFuture<T> send(
            AdminCalls through, BiConsumer<BackupGrpc.BackupStub, StreamObserver<T>> call) {
        long timeoutMillis = calls.timeout().toMillis();
        return through.send(
                true,
                (channel, millis, answer) -> call.accept(
                        BackupGrpc.newStub(channel).withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS), answer));
    }
}
