package dev.skein.replication.control.revocation;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.RevocationList;
import dev.skein.proto.replication.v1.RevocationPage;
import dev.skein.proto.replication.v1.RevocationTable;
import dev.skein.proto.replication.v1.RevocationTableOrBuilder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The revoked token ids, users and API keys of one control state, and its erased users. Immutable.
 *
 * <p>The table has two levels, and consecutive states share every page and bucket that did not change. A revocation
 * therefore copies 512 references and one bucket. A lookup parses one bucket: 15 entries in a table of a million.
 */
public final class Revocations {

    /** The pages of a table, and the buckets of a page. Part of the stored format. */
    public static final int WIDTH = 256;

    static final RevocationTable EMPTY = RevocationTable.newBuilder()
            .addAllPages(Collections.nCopies(
                    WIDTH,
                    RevocationPage.newBuilder()
                            .addAllBuckets(Collections.nCopies(WIDTH, ByteString.EMPTY))
                            .build()))
            .build();

    public static final Revocations NONE = new Revocations(EMPTY);

    private static final int BUCKETS = WIDTH * WIDTH;

    /** Part of the stored format. */
    private static final int BUCKETS_OF_NAMESPACE = 2_048;

    private static final int LISTING_BYTES = 1 << 20;

    private final RevocationTable table;

    private Revocations(RevocationTable table) {
        this.table = table;
    }

    /** Takes constant time, unless the state still has the short list of the levels below 7. */
    public static Revocations of(ControlState state) {
        return new Revocations(
                state.getTokenRevocationsCount() == 0 ? table(state) : new RevocationEdit(state, 0, 0).build());
    }

    /** The state's table, with all pages and buckets even if nothing is revoked. */
    public static RevocationTable table(ControlState state) {
        return state.hasRevocations() ? state.getRevocations() : EMPTY;
    }

    /** Whether the token with this {@code jti} is revoked in the whole cluster. */
    public boolean hasToken(String id) {
        return hasToken("", id);
    }

    /** The same in one namespace. */
    public boolean hasToken(String namespace, String id) {
        return find(namespace, id, TokenRevocation::getTokenId) != null;
    }

    /** Whether a credential that a user got at this time is revoked in the whole cluster. */
    public boolean hasSubject(String subject, long issuedMs) {
        return hasSubject("", subject, issuedMs);
    }

    /** The same in one namespace. */
    public boolean hasSubject(String namespace, String subject, long issuedMs) {
        TokenRevocation ban = find(namespace, subject, TokenRevocation::getSubject);
        return ban != null && issuedMs < ban.getBeforeMs();
    }

    /** Whether the API key with this id was revoked at feature level 7 or later. */
    public boolean hasKey(String id) {
        return find("", id, TokenRevocation::getKeyId) != null;
    }

    /** Whether a revocation at feature level 9 or later has removed the API key with this id. */
    public boolean hasRemovedKey(String id) {
        TokenRevocation revoked = find("", id, TokenRevocation::getKeyId);
        return revoked != null && revoked.getBeforeMs() != 0;
    }

    /**
     * Up to about 1 MiB of the revocations that have not expired.
     *
     * @param from 0, or {@link Listing#next} of an earlier call on any node
     */
    public static Listing list(ControlState state, int from, long nowMs) {
        Checks.check(from >= 0 && from < BUCKETS, "page", Integer.toUnsignedString(from), "0, or a next_page");
        if (!state.hasRevocations()) {
            return new Listing(state.getTokenRevocationsList(), 0);
        }
        RevocationTable table = state.getRevocations();
        List<TokenRevocation> listed = new ArrayList<>();
        int next = from;
        for (int bytes = 0; next < BUCKETS && bytes < LISTING_BYTES; next++) {
            for (TokenRevocation each : read(table, next)) {
                bytes += each.getSerializedSize();
                if (!isExpired(table, each, nowMs)) {
                    listed.add(each);
                }
            }
        }
        return new Listing(listed, next % BUCKETS);
    }

    /** @param next where the listing continues; 0 at its end */
    public record Listing(List<TokenRevocation> revocations, int next) {

        /** Without the revoked API keys and the erased users. */
        public List<TokenRevocation> ofTokens() {
            return ofCredentials().stream()
                    .filter(each -> each.getKeyId().isEmpty())
                    .toList();
        }

        /** Without the erased users. */
        public List<TokenRevocation> ofCredentials() {
            return revocations.stream()
                    .filter(each -> each.getErasedUser().isEmpty())
                    .toList();
        }

        public List<TokenRevocation> ofErasedUsers() {
            return revocations.stream()
                    .filter(each -> !each.getErasedUser().isEmpty())
                    .toList();
        }
    }

    private @Nullable TokenRevocation find(String namespace, String name, Function<TokenRevocation, String> field) {
        if (!name.isEmpty()) {
            for (TokenRevocation each : read(table, bucketOf(table, namespace, name))) {
                if (field.apply(each).equals(name) && each.getNamespace().equals(namespace)) {
                    return each;
                }
            }
        }
        return null;
    }

    static boolean isExpired(RevocationTableOrBuilder table, TokenRevocation entry, long nowMs) {
        return entry.getUntilMs() <= nowMs && (entry.getExpiresMs() != 0 || table.getHeldUntilMs() <= nowMs);
    }

    /** A namespace uses only some of the buckets, which bounds its entries without a count. */
    static int bucketOf(RevocationTableOrBuilder table, String namespace, String name) {
        int bucket = bucketOf(table, name);
        return namespace.isEmpty() ? bucket : (bucketOf(table, namespace) + bucket % BUCKETS_OF_NAMESPACE) % BUCKETS;
    }

    /** The hash has a key, because users choose their names. */
    static int bucketOf(RevocationTableOrBuilder table, String name) {
        int hash = Hashing.sipHash24(table.getSeed(), table.getSeed())
                .hashString(name, StandardCharsets.UTF_8)
                .asInt();
        return hash & (BUCKETS - 1);
    }

    static List<TokenRevocation> read(RevocationTableOrBuilder table, int bucket) {
        ByteString bytes = table.getPagesOrBuilder(bucket / WIDTH).getBuckets(bucket % WIDTH);
        try {
            return bytes.isEmpty() ? List.of() : RevocationList.parseFrom(bytes).getRevocationsList();
        } catch (InvalidProtocolBufferException corrupt) {
            throw new IllegalStateException("revocation bucket " + bucket + " is corrupt", corrupt);
        }
    }
}
