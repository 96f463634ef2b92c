package dev.skein.replication.control;

import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.ApiKey;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.StoredKey;
import dev.skein.replication.control.revocation.Revocations;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the control state holds of access: API keys, and tokens that were revoked before their time. Every command may be applied twice
 * without harm. Called on the group's apply thread; {@link #problem} by anyone.
 */
public final class AccessRules {

    /** Bytes of a key's label, and of a token's {@code jti} and {@code sub}. */
    public static final int TEXT_BYTES_MAX = 128;

    private static final Pattern KEY_ID = Pattern.compile("[a-z0-9]{16}");
    private static final int SALT_BYTES = 16;
    private static final int HASH_BYTES = 32;

    /** How far clocks may be apart before a revocation is forgotten too early. */
    private static final long FORGET_LATER_MS = 24L * 3600 * 1000;

    private AccessRules() {}

    static void createKey(ControlState.Builder next, StoredKey wanted) throws ControlMachine.Refusal {
        ControlMachine.refuseIf(problem(wanted));
        if (next.hasRevocations()
                && Revocations.of(next.build()).hasKey(wanted.getKey().getId())) {
            // A restore or a late retry: the key stays revoked.
            return;
        }
        boolean binds = FeatureGate.level(next) >= FeatureLevel.SAFE_DEFAULTS;
        for (StoredKey present : next.getKeysList()) {
            if (present.equals(wanted) || (binds && isSameKey(present, wanted))) {
                return;
            }
            if (present.getKey().getId().equals(wanted.getKey().getId())) {
                throw ControlMachine.refuse(
                        Reason.REASON_ALREADY_EXISTS,
                        Checks.text("key.id", wanted.getKey().getId(), "a new one"));
            }
        }
        if (FeatureGate.hasFixedCounts(next) && next.getKeysCount() >= Limits.KEYS_MAX) {
            throw ControlMachine.refuse(
                    Reason.REASON_INVALID_ARGUMENT,
                    Checks.text("keys", next.getKeysCount() + 1, "at most " + Limits.KEYS_MAX));
        }
        next.addKeys(wanted);
    }

    /** The present key may differ by its {@link KeyBindings}. */
    private static boolean isSameKey(StoredKey present, StoredKey wanted) {
        return present.getKey().getId().equals(wanted.getKey().getId())
                && present.getHash().equals(wanted.getHash());
    }

    /** Returns whether the key was there. One that isn't is revoked already. */
    static boolean revokeKey(ControlState.Builder next, String id) {
        for (int i = 0; i < next.getKeysCount(); i++) {
            if (next.getKeys(i).getKey().getId().equals(id)) {
                next.removeKeys(i);
                return true;
            }
        }
        return false;
    }

    static boolean isKeyId(String id) {
        return KEY_ID.matcher(id).matches();
    }

    /** Below feature level 7; see {@link RevocationRules}. */
    static void revokeTokens(ControlState.Builder next, TokenRevocation wanted, long timeMs)
            throws ControlMachine.Refusal {
        ControlMachine.refuseIf(problem(wanted));
        TokenRevocation revoked = complete(next, wanted, timeMs);
        ControlState.Builder kept = ControlState.newBuilder();
        for (TokenRevocation present : next.getTokenRevocationsList()) {
            if (present.getUntilMs() > timeMs && !concernSame(present, revoked)) {
                kept.addTokenRevocations(present);
            }
        }
        if (kept.getTokenRevocationsCount() >= Limits.TOKEN_REVOCATIONS_MAX) {
            throw ControlMachine.refuse(
                    Reason.REASON_INVALID_ARGUMENT,
                    Checks.text(
                            "token revocations",
                            kept.getTokenRevocationsCount() + 1,
                            "at most " + Limits.TOKEN_REVOCATIONS_MAX + " below feature level 7; upgrade every node"));
        }
        next.clearTokenRevocations()
                .addAllTokenRevocations(kept.getTokenRevocationsList())
                .addTokenRevocations(revoked);
    }

    /** What is wrong with the part of a key that a user chooses, or null. */
    public static @Nullable String problem(ApiKey key) {
        int labelBytes = key.getLabelBytes().size();
        if (labelBytes > TEXT_BYTES_MAX) {
            return Checks.text("label bytes", labelBytes, "at most " + TEXT_BYTES_MAX);
        }
        if (key.getQuota().getMessagesPerSecond() < 0
                || key.getQuota().getBytesPerSecond() < 0
                || key.getQuota().getStreams() < 0) {
            return Checks.text("quota", "too large", "each part at most 2^31 - 1 streams and 2^63 - 1 of the others");
        }
        int capabilities = key.getCapabilitiesCount();
        if (capabilities == 0 || capabilities > Limits.CAPABILITIES_MAX) {
            return Checks.text("capabilities", capabilities, "1 to " + Limits.CAPABILITIES_MAX);
        }
        for (Capability capability : key.getCapabilitiesList()) {
            String problem = problem(capability);
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    /** What is wrong with a revocation, or null. */
    public static @Nullable String problem(TokenRevocation revocation) {
        int idBytes = revocation.getTokenIdBytes().size();
        int subjectBytes = revocation.getSubjectBytes().size();
        if (idBytes == 0 == (subjectBytes == 0)) {
            return Checks.text("revocation", "of " + (idBytes == 0 ? "nothing" : "both"), "a token id or a subject");
        }
        int bytes = Math.max(idBytes, subjectBytes);
        return bytes > TEXT_BYTES_MAX
                ? Checks.text("token id or subject bytes", bytes, "1 to " + TEXT_BYTES_MAX)
                : null;
    }

    private static @Nullable String problem(StoredKey stored) {
        if (!isKeyId(stored.getKey().getId())) {
            return Checks.text("key.id", "malformed", "16 lower-case letters and digits");
        }
        return stored.getSalt().size() == SALT_BYTES && stored.getHash().size() == HASH_BYTES
                ? problem(stored.getKey())
                : Checks.text("key.hash", "malformed", "a salt of 16 bytes and a hash of 32");
    }

    private static @Nullable String problem(Capability capability) {
        ChannelPattern channels;
        try {
            channels = ChannelPattern.parse(capability.getChannels());
        } catch (IllegalArgumentException invalid) {
            return invalid.getMessage();
        }
        if (capability.getPermissionsCount() == 0
                || capability.getPermissionsValueList().stream().anyMatch(AccessRules::isUnknown)) {
            return Checks.text(
                    "permissions",
                    capability.getPermissionsList(),
                    "at least one of publish, subscribe, history, presence and admin");
        }
        return capability.getPermissionsList().contains(Permission.PERMISSION_ADMIN)
                        && !channels.isEvery()
                        && !managesTenant(capability)
                ? Checks.text("channels", channels, "* or NAMESPACE:* with the permission admin")
                : null;
    }

    /** Whether it grants {@code admin} or {@code audit} on the whole of one namespace. */
    public static boolean managesTenant(Capability capability) {
        String channels = capability.getChannels();
        return channels.substring(channels.indexOf(':') + 1).equals("*")
                && !channels.equals("*")
                && (capability.getPermissionsList().contains(Permission.PERMISSION_ADMIN)
                        || capability.getPermissionsList().contains(Permission.PERMISSION_AUDIT));
    }

    private static boolean isUnknown(int permission) {
        return permission == 0 || Permission.forNumber(permission) == null;
    }

    /** A subject's later revocation covers its earlier one; the later moment counts, whatever the order of the commands. */
    private static TokenRevocation complete(ControlState.Builder state, TokenRevocation wanted, long timeMs) {
        long before = wanted.getSubject().isEmpty() ? 0 : wanted.getBeforeMs() == 0 ? timeMs : wanted.getBeforeMs();
        for (TokenRevocation present : state.getTokenRevocationsList()) {
            before = concernSame(present, wanted) ? Math.max(before, present.getBeforeMs()) : before;
        }
        return wanted.toBuilder()
                .setBeforeMs(before)
                .setUntilMs(Math.max(before, timeMs) + Limits.TOKEN_LIFETIME_MS_MAX + FORGET_LATER_MS)
                .build();
    }

    private static boolean concernSame(TokenRevocation one, TokenRevocation other) {
        return one.getTokenId().equals(other.getTokenId()) && one.getSubject().equals(other.getSubject());
    }
}
