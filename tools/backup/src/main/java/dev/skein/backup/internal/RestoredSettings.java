package dev.skein.backup.internal;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.skein.proto.admin.v1.EdgeClients;
import dev.skein.proto.admin.v1.EdgeGrant;
import dev.skein.proto.admin.v1.EdgeOptions;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Retention;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Chooses the settings of a restored namespace. They are the newest ones, so that a restore opens no channel that was
 * closed since. Only retention goes back when removals are undone, or across a recovery. A backup does not know when
 * between two increments it was changed, so each limit is the looser one of both.
 */
final class RestoredSettings {

    private RestoredSettings() {}

    /** @param specs of the increment whose removals apply, and of all later ones */
    static NamespaceSpec of(List<NamespaceSpec> specs, Consumer<String> note) {
        NamespaceSpec newest = specs.getLast();
        Retention before = specs.get(0).getRetention();
        Retention after = specs.get(Math.min(1, specs.size() - 1)).getRetention();
        if (!before.equals(after)) {
            note.accept(newest.getName() + " has the looser of each retention limit, because its retention was changed"
                    + " between the two increments around the restored time");
        }
        Retention looser = looser(before, after, newest.getChanges());
        if (before.equals(after) && !looser.equals(newest.getRetention())) {
            note.accept(newest.getName() + " has its retention of the restored time, which was changed later");
        }
        return looser.equals(newest.getRetention())
                ? newest
                : newest.toBuilder().setRetention(looser).build();
    }

    /** For the history before a lossy recovery, which may have lost the settings that its messages need. */
    static NamespaceSpec acrossRecovery(NamespaceSpec earlier, NamespaceSpec later, Consumer<String> note) {
        NamespaceSpec.Builder spec = later.toBuilder();
        if (!earlier.getRetention().equals(later.getRetention())) {
            spec.setRetention(looser(earlier.getRetention(), later.getRetention(), later.getChanges()));
            note.accept(later.getName()
                    + " has the looser of each retention limit from before and after a forced recovery");
        }
        return spec.build();
    }

    /** Changes cannot be switched off, but a recovery may have lost that they were switched on. */
    static NamespaceSpec withChangesOf(NamespaceSpec earlier, NamespaceSpec later) {
        if (!earlier.getChanges() || later.getChanges()) {
            return later;
        }
        NamespaceSpec.Builder spec = later.toBuilder().setChanges(true);
        spec.getRetentionBuilder().clearLatestPerKey();
        return spec.build();
    }

    /** A recovery may have lost a restriction of users' access, so each is the stricter one of both. */
    static NamespaceSpec withAccessOf(NamespaceSpec earlier, NamespaceSpec later, Consumer<String> note) {
        EdgeOptions old = earlier.getEdge();
        EdgeOptions now = later.getEdge();
        EdgeOptions.Builder edge = now.toBuilder()
                .setSubscribe(stricter(old.getSubscribe(), now.getSubscribe()))
                .setPublish(stricter(old.getPublish(), now.getPublish()))
                .setPresence(stricter(old.getPresence(), now.getPresence()))
                .setHistory(stricter(old.getHistory(), now.getHistory()));
        boolean offEnded = old.getHistory() == EdgeClients.EDGE_CLIENTS_OFF && now.getHistory() != old.getHistory();
        if (offEnded || old.getRecovery() == EdgeGrant.EDGE_GRANT_NEVER) {
            edge.setRecovery(EdgeGrant.EDGE_GRANT_NEVER);
        }
        if (old.getUserLimited()) {
            edge.setUserLimited(true);
        }
        if (edge.build().equals(now)) {
            return later;
        }
        note.accept(
                later.getName() + " has the stricter of each edge permission from before and after a forced recovery");
        return later.toBuilder().setEdge(edge).build();
    }

    /** An earlier {@code OFF} counts as {@code NOBODY}, which fits any of the other options. */
    private static EdgeClients stricter(EdgeClients earlier, EdgeClients later) {
        if (EnumSet.of(earlier, later)
                .equals(EnumSet.of(EdgeClients.EDGE_CLIENTS_USERS, EdgeClients.EDGE_CLIENTS_SUBSCRIBERS))) {
            return EdgeClients.EDGE_CLIENTS_SUBSCRIBED_USERS;
        }
        EdgeClients old = earlier == EdgeClients.EDGE_CLIENTS_OFF ? EdgeClients.EDGE_CLIENTS_NOBODY : earlier;
        return old != EdgeClients.EDGE_CLIENTS_ANYONE && old.getNumber() > later.getNumber() ? old : later;
    }

    /** Notes the settings in which the restored namespace differs from another state of it, except for retention. */
    static void compare(NamespaceSpec restored, NamespaceSpec other, String when, Consumer<String> note) {
        String names = NamespaceSpec.getDescriptor().getFields().stream()
                .filter(field -> field.getNumber() != NamespaceSpec.RETENTION_FIELD_NUMBER
                        && field.getNumber() != NamespaceSpec.SHARDS_FIELD_NUMBER
                        && !restored.getField(field).equals(other.getField(field)))
                .map(FieldDescriptor::getJsonName)
                .collect(Collectors.joining(", "));
        if (!names.isEmpty()) {
            note.accept(restored.getName() + " had other settings " + when + "; check " + names);
        }
    }

    private static Retention looser(Retention before, Retention after, boolean hasChanges) {
        return before.toBuilder()
                .setAgeMs(looser(before.getAgeMs(), after.getAgeMs()))
                .setBytesPerChannel(looser(before.getBytesPerChannel(), after.getBytesPerChannel()))
                .setMessagesPerChannel(looser(before.getMessagesPerChannel(), after.getMessagesPerChannel()))
                .setForgetChannelsAfterMs(looser(before.getForgetChannelsAfterMs(), after.getForgetChannelsAfterMs()))
                // Changes cannot be switched off, and exclude it.
                .setLatestPerKey(before.getLatestPerKey() && after.getLatestPerKey() && !hasChanges)
                .build();
    }

    /** 0 is no limit. */
    private static long looser(long one, long other) {
        return one == 0 || other == 0 ? 0 : Math.max(one, other);
    }
}
