package dev.skein.replication.control.revocation;

import com.google.common.math.LongMath;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.replication.v1.ControlStateOrBuilder;
import dev.skein.proto.replication.v1.RevocationList;
import dev.skein.proto.replication.v1.RevocationTable;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The changes that one command makes to the table. A bucket drops its expired entries whenever it is written, so no
 * command scans the table. Deterministic, and not thread-safe.
 */
public final class RevocationEdit {

    /** How long a revocation without the token's expiry is kept, and how long a hold lasts. */
    public static final long KEPT_MS = Limits.TOKEN_LIFETIME_MS_MAX + TimeUnit.DAYS.toMillis(1);

    /** Allows for clock skew between nodes. */
    private static final long AFTER_EXPIRY_MS = TimeUnit.HOURS.toMillis(1);

    /** A million ids overfill a bucket with a probability below one in a million. All buckets hold 3.1 million. */
    private static final int BUCKET_TOKEN_IDS_MAX = 48;

    /** In each of the buckets that a namespace uses. About 30,000 of its entries fit, and never more than 65,536. */
    private static final int BUCKET_OF_NAMESPACE_MAX = 32;

    private final RevocationTable.Builder table;
    private final long stamp;
    private final long nowMs;

    /**
     * Starts with the state's table and with its list of the levels below 7.
     *
     * @param stamp random; identifies the command, and seeds a new table
     */
    public RevocationEdit(ControlStateOrBuilder state, long stamp, long nowMs) {
        this.table = state.hasRevocations()
                ? state.getRevocations().toBuilder()
                : Revocations.EMPTY.toBuilder().setSeed(stamp);
        this.stamp = stamp;
        this.nowMs = nowMs;
        state.getTokenRevocationsList().forEach(this::add);
    }

    /** Whether a revocation is within the limits. A ban in the whole cluster is always possible. */
    public boolean fits(TokenRevocation wanted) {
        boolean isScoped = !wanted.getNamespace().isEmpty();
        long others = unexpired(bucketOf(wanted)).stream()
                .filter(each -> each.getNamespace().equals(wanted.getNamespace()) && !isSame(each, wanted))
                .filter(each -> isScoped || !each.getTokenId().isEmpty())
                .count();
        return isScoped
                ? others < BUCKET_OF_NAMESPACE_MAX
                : wanted.getTokenId().isEmpty() || others < BUCKET_TOKEN_IDS_MAX;
    }

    /** Adds a revocation. It never narrows or shortens an earlier one of the same name. */
    public void add(TokenRevocation wanted) {
        int bucket = bucketOf(wanted);
        TokenRevocation.Builder added = dated(wanted);
        RevocationList.Builder entries = RevocationList.newBuilder();
        for (TokenRevocation each : unexpired(bucket)) {
            if (isSame(each, wanted)) {
                boolean expiryKnown = added.getExpiresMs() != 0 && each.getExpiresMs() != 0;
                added.setBeforeMs(Math.max(added.getBeforeMs(), each.getBeforeMs()))
                        .setUntilMs(Math.max(added.getUntilMs(), each.getUntilMs()))
                        .setExpiresMs(expiryKnown ? Math.max(added.getExpiresMs(), each.getExpiresMs()) : 0);
            } else {
                entries.addRevocations(each);
            }
        }
        table.getPagesBuilder(bucket / Revocations.WIDTH)
                .setStamp(stamp)
                .setBuckets(
                        bucket % Revocations.WIDTH,
                        entries.addRevocations(added).build().toByteString());
    }

    /** Keeps every revocation without the token's expiry for another {@link #KEPT_MS}. */
    public void hold() {
        table.setHeldUntilMs(Math.max(table.getHeldUntilMs(), nowMs + KEPT_MS));
    }

    public RevocationTable build() {
        return table.build();
    }

    /** Copies only the fields that apply, so that a caller's unknown fields take no space. */
    private TokenRevocation.Builder dated(TokenRevocation wanted) {
        TokenRevocation.Builder entry = TokenRevocation.newBuilder().setNamespace(wanted.getNamespace());
        long before = wanted.getBeforeMs() == 0 ? nowMs : wanted.getBeforeMs();
        if (!wanted.getSubject().isEmpty()) {
            return entry.setSubject(wanted.getSubject()).setBeforeMs(before).setUntilMs(after(before, KEPT_MS));
        }
        if (!wanted.getTokenId().isEmpty()) {
            long expires = wanted.getExpiresMs();
            return entry.setTokenId(wanted.getTokenId())
                    .setExpiresMs(expires)
                    .setUntilMs(after(expires, expires == 0 ? KEPT_MS : AFTER_EXPIRY_MS));
        }
        if (!wanted.getErasedUser().isEmpty()) {
            return entry.setErasedUser(wanted.getErasedUser())
                    .setBeforeMs(before)
                    .setUntilMs(Long.MAX_VALUE);
        }
        return entry.setKeyId(wanted.getKeyId())
                .setBeforeMs(wanted.getBeforeMs())
                .setUntilMs(Long.MAX_VALUE);
    }

    private long after(long timeMs, long millis) {
        return LongMath.saturatedAdd(Math.max(timeMs, nowMs), millis);
    }

    private List<TokenRevocation> unexpired(int bucket) {
        return Revocations.read(table, bucket).stream()
                .filter(each -> !Revocations.isExpired(table, each, nowMs))
                .toList();
    }

    private int bucketOf(TokenRevocation entry) {
        String name = entry.getTokenId() + entry.getSubject() + entry.getErasedUser();
        return Revocations.bucketOf(table, entry.getNamespace(), name.isEmpty() ? entry.getKeyId() : name);
    }

    private static boolean isSame(TokenRevocation one, TokenRevocation other) {
        return one.getTokenId().equals(other.getTokenId())
                && one.getSubject().equals(other.getSubject())
                && one.getNamespace().equals(other.getNamespace())
                && one.getKeyId().equals(other.getKeyId())
                && one.getErasedUser().equals(other.getErasedUser());
    }
}
