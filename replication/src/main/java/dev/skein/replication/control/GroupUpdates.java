package dev.skein.replication.control;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupUpdate;
import dev.skein.proto.admin.v1.WebhookSpec;

/**
 * Merges an update into a group's settings. Apply does this, so that concurrent updates of different fields all hold.
 * Changing a result needs a feature level. Stateless.
 */
final class GroupUpdates {
    private GroupUpdates() {}

    static GroupSpec merge(GroupSpec present, GroupUpdate update) {
        GroupSpec.Builder spec = present.toBuilder();
        if (update.hasDeadLetterChannel()) {
            spec.setDeadLetterChannel(update.getDeadLetterChannel());
        }
        if (spec.getDeadLetterChannel().isEmpty()) {
            spec.clearAttemptsMax();
        }
        if (update.hasWebhook()) {
            spec.setWebhook(merge(present.getWebhook(), update.getWebhook()));
        }
        return spec.mergeFrom(GroupSpec.newBuilder()
                        .setLeaseMs(update.getLeaseMs())
                        .setAttemptsMax(update.getAttemptsMax())
                        .setBackoffMinMs(update.getBackoffMinMs())
                        .setBackoffMaxMs(update.getBackoffMaxMs())
                        .build())
                .build();
    }

    /** A replaced secret stays as the previous one. Setting the same secret again changes neither. */
    private static WebhookSpec merge(WebhookSpec present, WebhookSpec change) {
        WebhookSpec.Builder merged = present.toBuilder().mergeFrom(change);
        return merged.getSecret().equals(present.getSecret())
                ? merged.setPreviousSecretExpiresMs(present.getPreviousSecretExpiresMs())
                        .build()
                : merged.setPreviousSecret(present.getSecret()).build();
    }

    /** Refuses settings that contradict each other, as those of two valid updates can. */
    static void checkConsistent(GroupSpec spec) throws ControlMachine.Refusal {
        if (spec.getBackoffMinMs() > spec.getBackoffMaxMs()) {
            ControlMachine.refuseIf(
                    Checks.text("backoff_min_ms", spec.getBackoffMinMs(), "at most " + spec.getBackoffMaxMs()));
        }
        if (spec.hasWebhook() && spec.getWebhook().getTimeoutMs() >= spec.getLeaseMs()) {
            ControlMachine.refuseIf(Checks.text("lease_ms", spec.getLeaseMs(), "more than the webhook's timeout"));
        }
        if (spec.getDeadLetterChannel().isEmpty() != (spec.getAttemptsMax() == 0)) {
            ControlMachine.refuseIf(
                    Checks.text("attempts_max", spec.getAttemptsMax(), "a limit together with a dead-letter channel"));
        }
    }
}
