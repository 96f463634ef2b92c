package dev.skein.server.admin.backup;

import dev.skein.core.Checks;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.backup.v1.ExportKeysRequest;
import dev.skein.proto.backup.v1.ExportKeysResponse;
import dev.skein.proto.backup.v1.HashedKey;
import dev.skein.proto.backup.v1.ImportKeysResponse;
import dev.skein.proto.backup.v1.Keys;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.RevocationList;
import dev.skein.proto.replication.v1.StoredKey;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.revocation.Revocations;
import dev.skein.server.access.Caller;
import dev.skein.server.peer.ControlPlane;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Copies API keys, token revocations and erased users out of the control state, and into it. Thread-safe. */
final class KeyCopies {

    private static final int RECORDS_PER_CALL_MAX = 64;

    /** The revocations of a call are one command. At least 4,096 fit. */
    private static final int REVOCATION_BYTES_MAX = 768 << 10;

    private final Replication replication;
    private final ControlPlane control;
    private final TimeSource time;

    KeyCopies(Replication replication, ControlPlane control, TimeSource time) {
        this.replication = replication;
        this.control = control;
        this.time = time;
    }

    ExportKeysResponse export(ExportKeysRequest request) {
        if (!request.getWithoutKeys()) {
            require(caller -> caller.mayOperate(Permission.PERMISSION_BACKUP));
            require(Caller::mayOperate);
        }
        ControlState state = replication.control();
        Revocations.Listing listing = Revocations.list(state, request.getPage(), time.wallMillis());
        Checks.check(
                request.getPaged() || listing.next() == 0,
                "paged",
                false,
                "true, because the revocations exceed one response; upgrade the client");
        Keys.Builder keys = Keys.newBuilder()
                .addAllRevocations(request.getPaged() ? listing.ofCredentials() : listing.ofTokens())
                .addAllErasedUsers(listing.ofErasedUsers())
                .setRecordsErasures(true);
        if (request.getPage() == 0 && !request.getWithoutKeys()) {
            for (StoredKey key : state.getKeysList()) {
                keys.addKeysBuilder()
                        .setKey(key.getKey())
                        .setSalt(key.getSalt())
                        .setHash(key.getHash());
            }
        }
        return ExportKeysResponse.newBuilder()
                .setKeys(keys)
                .setNextPage(listing.next())
                .build();
    }

    /** A key that the cluster has, or has revoked, stays as it is. A caller adds only keys that it could create. */
    CompletableFuture<ImportKeysResponse> add(Keys keys) {
        require(Caller::mayOperate);
        keys.getKeysList()
                .forEach(key -> require(caller -> caller.mayGrant(key.getKey().getCapabilitiesList())));
        ControlState state = replication.control();
        int records = keys.getKeysCount();
        Checks.check(records <= RECORDS_PER_CALL_MAX, "keys", records, "at most " + RECORDS_PER_CALL_MAX);
        List<String> revoked = keys.getKeysList().stream()
                .map(key -> key.getKey().getId())
                .filter(Revocations.of(state)::hasKey)
                .toList();
        List<ControlCommand.Builder> commands = creations(keys, state, revoked);
        ImportKeysResponse response = ImportKeysResponse.newBuilder()
                .setKeysAdded(commands.size())
                .addAllKeysRevoked(revoked)
                .build();
        // Without the token's expiry, even an old revocation may still concern a valid token.
        List<TokenRevocation> needed = keys.getRevocationsList().stream()
                .filter(each -> each.getExpiresMs() == 0
                        || Math.max(each.getExpiresMs(), each.getUntilMs()) > time.wallMillis())
                .toList();
        if (!needed.isEmpty()) {
            commands.add(revocation(needed));
        }
        if (keys.getErasedUsersCount() > 0) {
            commands.add(revocation(keys.getErasedUsersList()));
        }
        return CompletableFuture.allOf(commands.stream().map(control::propose).toArray(CompletableFuture[]::new))
                .thenApply(done -> response);
    }

    private static List<ControlCommand.Builder> creations(Keys keys, ControlState state, List<String> revoked) {
        Set<String> present =
                state.getKeysList().stream().map(key -> key.getKey().getId()).collect(Collectors.toSet());
        List<ControlCommand.Builder> commands = new ArrayList<>();
        for (HashedKey key : keys.getKeysList()) {
            if (!present.contains(key.getKey().getId())
                    && !revoked.contains(key.getKey().getId())) {
                var stored = StoredKey.newBuilder()
                        .setKey(key.getKey())
                        .setSalt(key.getSalt())
                        .setHash(key.getHash());
                commands.add(ControlCommand.newBuilder().setCreateKey(stored));
            }
        }
        return commands;
    }

    private static ControlCommand.Builder revocation(List<TokenRevocation> all) {
        RevocationList list = RevocationList.newBuilder().addAllRevocations(all).build();
        int bytes = list.getSerializedSize();
        Checks.check(bytes <= REVOCATION_BYTES_MAX, "revocation bytes", bytes, "at most " + REVOCATION_BYTES_MAX);
        return ControlCommand.newBuilder().setImportRevocations(list);
    }

    /** Checks a right besides the permission of the call. */
    private static void require(Function<Caller, @Nullable Error> check) {
        Caller caller = Caller.ofCall();
        Error denied = caller == null ? null : check.apply(caller);
        if (denied != null) {
            throw new ReplicationException(denied);
        }
    }
}
