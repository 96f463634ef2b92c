package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.hash.Hashing;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.HoldRevocations;
import dev.skein.proto.replication.v1.NetworkState;
import dev.skein.proto.replication.v1.RevocationTable;
import dev.skein.replication.control.revocation.RevocationEdit;
import dev.skein.replication.control.revocation.Revocations;
import dev.skein.wire.Authors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevocationRulesTest {

    private static final long DAY = 86_400_000;

    private final ControlMachine machine = machine();
    private long now = 1_800_000_000_000L;

    @Test
    @SuppressWarnings("ReferenceEquality") // sharing is what is tested
    @Tag("slow")
    void aMillionFitAreSharedBetweenStatesAndSurviveASnapshot(@TempDir Path directory) throws IOException {
        RevocationEdit edit = new RevocationEdit(machine.state(), 1, now);
        IntStream.range(0, 999_000).forEach(i -> edit.add(token("t" + i).build()));
        machine.load(machine.state().toBuilder().setRevocations(edit.build()).build());
        for (int i = 999_000; i < 1_000_000; i++) {
            assertNull(revoke(token("t" + i)));
        }
        RevocationTable before = machine.state().getRevocations();
        apply(ControlCommand.newBuilder().setSetNetwork(NetworkState.getDefaultInstance()));
        assertSame(before, machine.state().getRevocations());
        assertNull(revoke(user("ann")));
        RevocationTable after = machine.state().getRevocations();
        assertEquals(
                1,
                IntStream.range(0, Revocations.WIDTH)
                        .filter(page -> before.getPages(page) != after.getPages(page))
                        .count());
        assertTrue(KnownMembers.membership(machine.state()).getSerializedSize() < 100);

        new ControlGroup(machine, Runnable::run).captureSnapshot().writeTo(directory);
        ControlGroup restarted = new ControlGroup(machine(), Runnable::run);
        restarted.loadSnapshot(directory, 0, 0);

        Revocations loaded = Revocations.of(restarted.state());
        assertTrue(loaded.hasToken("t0") && loaded.hasToken("t999999") && loaded.hasSubject("ann", now - 1));
        assertFalse(loaded.hasToken("ann") || loaded.hasToken("") || loaded.hasSubject("ann", now));
        int listed = 0;
        int page = 0;
        do {
            Revocations.Listing listing = Revocations.list(restarted.state(), page, now);
            listed += listing.revocations().size();
            page = listing.next();
        } while (page != 0);
        assertEquals(1_000_001, listed);
    }

    @Test
    void aFullBucketTakesABanAndTakesIdsAgainOnceItsTokensHaveExpired() {
        hold();
        long seed = machine.state().getRevocations().getSeed();
        List<String> names = IntStream.iterate(0, i -> i + 1)
                .mapToObj(Integer::toString)
                .filter(name -> (short) Hashing.sipHash24(seed, seed)
                                .hashString(name, StandardCharsets.UTF_8)
                                .asInt()
                        == 0)
                .limit(49)
                .toList();
        names.subList(0, 48).forEach(id -> assertNull(revoke(token(id).setExpiresMs(now + 1))));

        assertNotNull(revoke(token(names.get(48))));
        assertNull(revoke(token(names.get(0)).setExpiresMs(now + 1)));
        assertNull(revoke(user(names.get(48))));

        now += DAY;
        assertNull(revoke(token(names.get(48))));
        assertFalse(Revocations.of(machine.state()).hasToken(names.get(0)));
    }

    @Test
    void anEntryLastsAsLongAsItsTokenAndARepeatNeverShortensIt() {
        revoke(token("short").setExpiresMs(now + 60_000));
        revoke(token("long").setExpiresMs(now + 365 * DAY));
        revoke(token("long").setExpiresMs(now));
        revoke(token("unknown"));
        revoke(user("banned").setBeforeMs(Long.MAX_VALUE));
        revoke(user("banned"));

        assertEquals(Set.of("short", "long", "unknown", "banned"), namesAfter(0));
        assertEquals(Set.of("long", "unknown", "banned"), namesAfter(31));
        assertEquals(Set.of("long", "banned"), namesAfter(365));
        assertTrue(Revocations.of(machine.state()).hasSubject("banned", now + DAY));
    }

    @Test
    void aHoldKeepsTheEntriesOfUnknownExpiry() {
        revoke(token("known").setExpiresMs(now + DAY));
        revoke(token("unknown"));
        revoke(user("ann"));
        now += 30 * DAY;

        hold();

        assertEquals(Set.of("unknown", "ann"), namesAfter(30));
        assertEquals(Set.of(), namesAfter(33));
    }

    @Test
    void theListOfAnEarlierLevelMovesIntoTheTable() {
        machine.load(machine.state().toBuilder()
                .setFeatureLevel(FeatureLevel.CONSUMER_GROUPS)
                .build());
        revoke(token("old"));
        apply(ControlCommand.newBuilder().setRevokeKey("a".repeat(16)));
        assertFalse(machine.state().hasRevocations());
        machine.load(machine.state().toBuilder()
                .setFeatureLevel(FeatureLevel.COMBINED)
                .build());

        revoke(user("ann"));

        assertEquals(Set.of("old", "ann"), namesAfter(0));
        assertEquals(0, machine.state().getTokenRevocationsCount());
    }

    @Test
    void anErasedUserIsKeptForEverFromLevelEightOnAndIsNoTokenRevocation() {
        ControlCommand.Builder erasure = ControlCommand.newBuilder();
        erasure.getImportRevocationsBuilder().addRevocationsBuilder().setErasedUser(Authors.hash("ann"));
        assertNotNull(apply(erasure));
        machine.load(machine.state().toBuilder()
                .setFeatureLevel(FeatureLevel.IDENTITY)
                .build());

        assertNull(apply(erasure));
        now += DAY;
        assertNull(apply(erasure));

        Revocations.Listing listing = Revocations.list(machine.state(), 0, now + 3_650 * DAY);
        assertEquals(
                List.of(now),
                listing.ofErasedUsers().stream()
                        .map(TokenRevocation::getBeforeMs)
                        .toList());
        assertEquals(List.of(), listing.ofCredentials());
        assertNotNull(revoke(user("ann").setErasedUser(Authors.hash("ann"))));
    }

    @Test
    void oneNamespaceCanFillOnlyItsOwnPartOfTheTable() {
        RevocationEdit edit = new RevocationEdit(machine.state(), 7, now);
        int added = 0;
        for (int i = 0; i < 90_000; i++) {
            TokenRevocation wanted = token("t" + i).setNamespace("acme").build();
            if (edit.fits(wanted)) {
                edit.add(wanted);
                added++;
            } else {
                assertTrue(i > 20_000, "refused after " + i);
            }
        }

        assertTrue(added <= 65_536, added + " entries");
        assertTrue(IntStream.range(0, 1_000)
                .allMatch(i -> edit.fits(token("t" + i).setNamespace("globex").build())));
        Revocations revoked = Revocations.of(
                machine.state().toBuilder().setRevocations(edit.build()).build());
        assertEquals(
                List.of(true, false, false),
                Stream.of("acme", "globex", "")
                        .map(name -> revoked.hasToken(name, "t1"))
                        .toList());
    }

    @Test
    void anExpiryInSecondsOrForAUserIsRefused() {
        assertNotNull(revoke(token("t").setExpiresMs(now / 1_000)));
        assertNotNull(revoke(user("ann").setExpiresMs(now)));
    }

    private Set<String> namesAfter(int days) {
        return Revocations.list(machine.state(), 0, now + days * DAY).revocations().stream()
                .map(each -> each.getTokenId() + each.getSubject())
                .collect(Collectors.toSet());
    }

    private static ControlMachine machine() {
        return new ControlMachine(
                ControlState.newBuilder().setFeatureLevel(FeatureLevel.COMBINED).build(), List.of());
    }

    private static TokenRevocation.Builder token(String id) {
        return TokenRevocation.newBuilder().setTokenId(id);
    }

    private static TokenRevocation.Builder user(String subject) {
        return TokenRevocation.newBuilder().setSubject(subject);
    }

    private void hold() {
        apply(ControlCommand.newBuilder().setHoldRevocations(HoldRevocations.getDefaultInstance()));
    }

    private Error revoke(TokenRevocation.Builder revocation) {
        return apply(ControlCommand.newBuilder().setRevokeTokens(revocation));
    }

    private Error apply(ControlCommand.Builder command) {
        return machine.apply(
                machine.state().getVersion() + 1,
                command.setCommandId(7).setTimeMs(now).build());
    }
}
