package dev.skein.server.backup;

import dev.skein.core.Checks;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.backup.v1.ExportKeysResponse;
import dev.skein.proto.backup.v1.HashedKey;
import dev.skein.proto.backup.v1.ImportKeysResponse;
import dev.skein.proto.backup.v1.Keys;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.StoredKey;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.Caller;
import dev.skein.server.admin.ControlPlane;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Copies API keys and token revocations out of the control state, and into it. Thread-safe. */
final class KeyCopies {

    private static final int RECORDS_PER_CALL_MAX = 64;

    private final Replication replication;
    private final ControlPlane control;
    private final TimeSource time;

    KeyCopies(Replication replication, ControlPlane control, TimeSource time) {
        this.replication = replication;
        this.control = control;
        this.time = time;
    }

    ExportKeysResponse export() {
        requireRightTo(List.of());
        ControlState state = replication.control();
        Keys.Builder keys = Keys.newBuilder().addAllRevocations(state.getTokenRevocationsList());
        for (StoredKey key : state.getKeysList()) {
            keys.addKeys(HashedKey.newBuilder()
                    .setKey(key.getKey())
                    .setSalt(key.getSalt())
                    .setHash(key.getHash()));
        }
        return ExportKeysResponse.newBuilder().setKeys(keys).build();
    }

    /** A key whose id the cluster has stays as it is. */
    CompletableFuture<ImportKeysResponse> add(Keys keys) {
        requireRightTo(keys.getKeysList());
        int records = keys.getKeysCount() + keys.getRevocationsCount();
        Checks.check(
                records <= RECORDS_PER_CALL_MAX, "keys and revocations", records, "at most " + RECORDS_PER_CALL_MAX);
        Set<String> present = replication.control().getKeysList().stream()
                .map(key -> key.getKey().getId())
                .collect(Collectors.toSet());
        List<CompletableFuture<Void>> proposed = new ArrayList<>();
        for (HashedKey key : keys.getKeysList()) {
            if (!present.contains(key.getKey().getId())) {
                var stored = StoredKey.newBuilder()
                        .setKey(key.getKey())
                        .setSalt(key.getSalt())
                        .setHash(key.getHash());
                proposed.add(control.propose(ControlCommand.newBuilder().setCreateKey(stored)));
            }
        }
        ImportKeysResponse response =
                ImportKeysResponse.newBuilder().setKeysAdded(proposed.size()).build();
        for (TokenRevocation revocation : keys.getRevocationsList()) {
            if (revocation.getUntilMs() > time.wallMillis()) {
                proposed.add(control.propose(ControlCommand.newBuilder().setRevokeTokens(revocation)));
            }
        }
        return CompletableFuture.allOf(proposed.toArray(CompletableFuture[]::new))
                .thenApply(done -> response);
    }

    /** Keys need ADMIN besides the permission of the call, and a caller adds only keys that it could create. */
    private static void requireRightTo(List<HashedKey> added) {
        Caller caller = Caller.ofCall();
        if (caller == null) {
            return;
        }
        Error denied = caller.mayOperate();
        for (int i = 0; denied == null && i < added.size(); i++) {
            denied = caller.mayGrant(added.get(i).getKey().getCapabilitiesList());
        }
        if (denied != null) {
            throw new ReplicationException(denied);
        }
    }
}
