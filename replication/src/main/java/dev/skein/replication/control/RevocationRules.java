package dev.skein.replication.control;

import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.control.ControlMachine.Refusal;
import dev.skein.replication.control.revocation.RevocationEdit;
import dev.skein.wire.Authors;
import org.jspecify.annotations.Nullable;

/** Applies the commands that revoke credentials. Each may be applied twice without harm. Stateless. */
public final class RevocationRules {

    /** September 2001. A smaller expiry was given in seconds, and would end the revocation before its token. */
    private static final long EXPIRES_MS_MIN = 1_000_000_000_000L;

    private RevocationRules() {}

    /** What is wrong with a request to revoke tokens, or null. */
    public static @Nullable String problem(TokenRevocation wanted) {
        long expires = wanted.getExpiresMs();
        if (!wanted.getKeyId().isEmpty()) {
            return Checks.text("key_id", "set", "a token id or a subject; RevokeKey revokes an API key");
        }
        if (!wanted.getErasedUser().isEmpty()) {
            return Checks.text("erased_user", "set", "a token id or a subject; EraseUser erases a user");
        }
        if (wanted.getBeforeMs() < 0) {
            return Checks.text("before_ms", Long.toUnsignedString(wanted.getBeforeMs()), "at most 2^63 - 1");
        }
        if (expires != 0 && (expires < EXPIRES_MS_MIN || wanted.getTokenId().isEmpty())) {
            return Checks.text(
                    "expires_ms", Long.toUnsignedString(expires), "milliseconds since 1970, and only with a token id");
        }
        return AccessRules.problem(wanted);
    }

    static void revokeTokens(ControlState.Builder next, ControlCommand command) throws Refusal {
        TokenRevocation wanted = command.getRevokeTokens();
        if (FeatureGate.level(next) < FeatureLevel.COMBINED) {
            AccessRules.revokeTokens(next, wanted, command.getTimeMs());
            return;
        }
        ControlMachine.refuseIf(problem(wanted));
        RevocationEdit edit = edit(next, command);
        if (!edit.fits(wanted)) {
            throw ControlMachine.refuse(
                    Reason.REASON_INVALID_ARGUMENT,
                    wanted.getNamespace().isEmpty()
                            ? Checks.text("revoked token ids", "too many", "about a million at most")
                                    + "; revoke the token's subject, and give each token's expiry in future"
                            : Checks.text(
                                    "revocations of namespace " + wanted.getNamespace(),
                                    "too many",
                                    "about 30,000 at most"));
        }
        edit.add(wanted);
        store(next, edit);
    }

    static void revokeKey(ControlState.Builder next, ControlCommand command) {
        String id = command.getRevokeKey();
        boolean dated = AccessRules.revokeKey(next, id) && FeatureGate.level(next) >= FeatureLevel.SAFE_DEFAULTS;
        if (FeatureGate.level(next) >= FeatureLevel.COMBINED && AccessRules.isKeyId(id)) {
            RevocationEdit edit = edit(next, command);
            edit.add(TokenRevocation.newBuilder()
                    .setKeyId(id)
                    .setBeforeMs(dated ? command.getTimeMs() : 0)
                    .build());
            store(next, edit);
        }
    }

    /** The limit on token ids does not apply: a restore must keep all that the other cluster has accepted. */
    static void importAll(ControlState.Builder next, ControlCommand command) throws Refusal {
        RevocationEdit edit = edit(next, command);
        for (TokenRevocation each : command.getImportRevocations().getRevocationsList()) {
            if (AccessRules.isKeyId(each.getKeyId())) {
                AccessRules.revokeKey(next, each.getKeyId());
                edit.add(TokenRevocation.newBuilder().setKeyId(each.getKeyId()).build());
            } else if (isErasure(each) && FeatureGate.level(next) >= FeatureLevel.IDENTITY) {
                edit.add(TokenRevocation.newBuilder()
                        .setErasedUser(each.getErasedUser())
                        .setBeforeMs(each.getBeforeMs())
                        .build());
            } else {
                ControlMachine.refuseIf(problem(each));
                edit.add(each);
            }
        }
        store(next, edit);
    }

    private static boolean isErasure(TokenRevocation entry) {
        return entry.getErasedUser().length() == 2 * Authors.HASH_BYTES && entry.getBeforeMs() >= 0;
    }

    static void hold(ControlState.Builder next, ControlCommand command) {
        RevocationEdit edit = edit(next, command);
        edit.hold();
        store(next, edit);
    }

    /** The version distinguishes two applications of a command that was retried. */
    private static RevocationEdit edit(ControlState.Builder next, ControlCommand command) {
        return new RevocationEdit(next, command.getCommandId() + next.getVersion(), command.getTimeMs());
    }

    private static void store(ControlState.Builder next, RevocationEdit edit) {
        next.setRevocations(edit.build()).clearTokenRevocations();
    }
}
