package dev.skein.backup.internal;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Retention;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Chooses the settings of a restored namespace. They are the newest ones of its history, so that a restore opens no
 * channel that was closed since. Only retention goes back when removals are undone. A backup does not know when between
 * two increments it was changed, so each limit is the looser one of both.
 */
final class RestoredSettings {

    private RestoredSettings() {}

    /** @param specs of the increment whose removals apply, and of the later ones of its history */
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
        compare(newest, specs.getFirst(), note);
        return looser.equals(newest.getRetention())
                ? newest
                : newest.toBuilder().setRetention(looser).build();
    }

    /** Notes the settings in which the restored namespace differs from an earlier state, except for retention. */
    private static void compare(NamespaceSpec restored, NamespaceSpec other, Consumer<String> note) {
        String names = NamespaceSpec.getDescriptor().getFields().stream()
                .filter(field -> field.getNumber() != NamespaceSpec.RETENTION_FIELD_NUMBER
                        && !restored.getField(field).equals(other.getField(field)))
                .map(FieldDescriptor::getJsonName)
                .collect(Collectors.joining(", "));
        if (!names.isEmpty()) {
            note.accept(restored.getName() + " had other settings before the restored time; check " + names);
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
