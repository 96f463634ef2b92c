package dev.skein.backup.internal;

import static dev.skein.backup.internal.format.FileThreads.await;

import com.google.protobuf.MessageLite;
import dev.skein.client.Reason;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.RunningClient;
import dev.skein.client.internal.grpc.EncodedCalls;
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
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The calls of the Backup service. All of them may be repeated. Thread-safe. */
final class BackupCalls {

    /** A transfer outlasts several timeouts, so that an election or a busy shard does not end hours of work. */
    private static final int TIMEOUTS_OF_A_TRANSFER = 6;

    private final EncodedCalls calls;
    private final Duration timeout;
    private final Duration transferTimeout;

    BackupCalls(SkeinClient client) {
        this.calls = RunningClient.encodedCalls(client);
        this.timeout = calls.timeout();
        this.transferTimeout = timeout.multipliedBy(TIMEOUTS_OF_A_TRANSFER);
    }

    BeginBackupResponse beginBackup(List<String> namespaces) {
        var request =
                BeginBackupRequest.newBuilder().addAllNamespaces(namespaces).build();
        return await(send(BackupGrpc.getBeginBackupMethod(), request, timeout));
    }

    /** Returns once a replica has sent the first chunk. */
    ExportStream export(ExportRequest request) {
        String method = BackupGrpc.getExportMethod().getFullMethodName();
        var stream = new ExportStream(calls.stream(method, request.toByteArray(), transferTimeout), transferTimeout);
        try {
            stream.awaitOpen();
            return stream;
        } catch (RuntimeException failed) {
            stream.close();
            throw failed;
        }
    }

    void recordBackup(RecordBackupRequest request) {
        await(send(BackupGrpc.getRecordBackupMethod(), request, timeout));
    }

    ExportKeysResponse exportKeys(int page, boolean withKeys) {
        var request = ExportKeysRequest.newBuilder()
                .setPaged(true)
                .setPage(page)
                .setWithoutKeys(!withKeys)
                .build();
        return await(send(BackupGrpc.getExportKeysMethod(), request, timeout));
    }

    BeginRestoreResponse beginRestore(BeginRestoreRequest request) {
        return await(send(BackupGrpc.getBeginRestoreMethod(), request, timeout));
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
        return send(BackupGrpc.getImportMethod(), request, transferTimeout);
    }

    FinishRestoreResponse finishRestore(String namespace, String restoreId, List<CreateGroupRequest> groups) {
        var request = FinishRestoreRequest.newBuilder()
                .setNamespace(namespace)
                .setRestoreId(restoreId)
                .addAllGroups(groups)
                .build();
        return await(send(BackupGrpc.getFinishRestoreMethod(), request, transferTimeout));
    }

    ImportKeysResponse importKeys(Keys keys) {
        var request = ImportKeysRequest.newBuilder().setKeys(keys).build();
        return await(send(BackupGrpc.getImportKeysMethod(), request, transferTimeout));
    }

    static <R> R parse(MethodDescriptor<?, R> method, byte[] response) {
        return method.parseResponse(new ByteArrayInputStream(response));
    }

    /** Cancelling the future ends the retries. */
    private <Q extends MessageLite, R> CompletableFuture<R> send(
            MethodDescriptor<Q, R> method, Q request, Duration retryFor) {
        CompletableFuture<byte[]> encoded =
                calls.sendLarge(method.getFullMethodName(), request.toByteArray(), retryFor);
        CompletableFuture<R> response = encoded.thenApply(bytes -> parse(method, bytes));
        response.whenComplete((_, _) -> encoded.cancel(true));
        return response;
    }
}
