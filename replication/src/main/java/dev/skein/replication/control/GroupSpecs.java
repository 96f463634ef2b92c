package dev.skein.replication.control;

import static dev.skein.core.Checks.check;

import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupUpdate;
import dev.skein.proto.admin.v1.WebhookSpec;
import java.util.regex.Pattern;

/**
 * The defaults and limits of a consumer group's settings. The node that receives a request applies them, so a later
 * release can change them without a new feature level. Stateless.
 */
public final class GroupSpecs {
    /** Characters of a group's name. */
    public static final int NAME_CHARS_MAX = 64;

    public static final int LEASE_MS_MIN = 1_000;
    public static final int LEASE_MS_MAX = 3_600_000;
    public static final int ATTEMPTS_MAX = 1_000;

    /** The longest backoff, and the longest delay of a rejection. */
    public static final int DELAY_MS_MAX = 86_400_000;

    private static final int LEASE_MS_DEFAULT = 30_000;
    private static final int ATTEMPTS_DEFAULT = 5;
    private static final int WEBHOOK_ATTEMPTS_DEFAULT = 20;
    private static final int BACKOFF_MIN_MS_DEFAULT = 1_000;
    private static final int BACKOFF_MAX_MS_DEFAULT = 60_000;
    private static final int WEBHOOK_BACKOFF_MAX_MS_DEFAULT = 3_600_000;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0," + (NAME_CHARS_MAX - 1) + "}");

    private GroupSpecs() {}

    /**
     * The settings with all defaults filled in. A webhook's own settings must be complete already.
     *
     * @throws IllegalArgumentException naming the first field that is invalid
     */
    public static GroupSpec complete(GroupSpec wanted) {
        checkName(wanted.getName());
        ChannelPattern channels = pattern(wanted.getChannels());
        GroupSpec.Builder spec = wanted.toBuilder().setChannels(channels.toString());
        completeLease(spec);
        completeBackoff(spec);
        completeDeadLetters(spec, channels);
        return spec.build();
    }

    /**
     * Validates an update against the present settings. A first dead-letter channel brings the default attempts.
     *
     * @throws IllegalArgumentException naming the first field that is invalid
     */
    public static GroupUpdate complete(GroupSpec present, GroupUpdate wanted) {
        GroupSpec spec = complete(GroupUpdates.merge(present, wanted));
        GroupUpdate.Builder update = wanted.toBuilder();
        if (wanted.hasDeadLetterChannel()) {
            update.setDeadLetterChannel(spec.getDeadLetterChannel());
        }
        if (present.getAttemptsMax() == 0) {
            update.setAttemptsMax(spec.getAttemptsMax());
        }
        return update.build();
    }

    /** Throws {@link IllegalArgumentException} unless a group can have this name. */
    public static void checkName(String name) {
        check(
                NAME.matcher(name).matches(),
                "group",
                '"' + Printable.excerpt(name) + '"',
                "1 to " + NAME_CHARS_MAX + " letters, digits, '.', '_' or '-', starting with a letter or a digit");
    }

    /** Throws {@link IllegalArgumentException} unless a request of the webhook ends within a lease. */
    private static void checkTimeout(WebhookSpec webhook, int leaseMillis) {
        check(
                webhook.getTimeoutMs() < leaseMillis,
                "webhook.timeout_ms",
                webhook.getTimeoutMs(),
                "less than the group's lease of " + leaseMillis + " ms");
    }

    private static ChannelPattern pattern(String text) {
        boolean bare = text.indexOf(':') < 0 && !text.isEmpty() && !text.equals("*");
        ChannelPattern pattern = ChannelPattern.parse(bare ? ChannelName.DEFAULT_NAMESPACE + ":" + text : text);
        check(!pattern.isEvery(), "channels", "\"*\"", "channels of one namespace, such as namespace:*");
        return pattern;
    }

    private static void completeLease(GroupSpec.Builder spec) {
        if (spec.getLeaseMs() == 0) {
            spec.setLeaseMs(Math.max(LEASE_MS_DEFAULT, 2 * spec.getWebhook().getTimeoutMs()));
        }
        checkRange("lease_ms", spec.getLeaseMs(), LEASE_MS_MIN, LEASE_MS_MAX);
        checkTimeout(spec.getWebhook(), spec.getLeaseMs());
    }

    private static void completeBackoff(GroupSpec.Builder spec) {
        if (spec.getBackoffMaxMs() == 0) {
            int usual = spec.hasWebhook() ? WEBHOOK_BACKOFF_MAX_MS_DEFAULT : BACKOFF_MAX_MS_DEFAULT;
            spec.setBackoffMaxMs(Math.min(DELAY_MS_MAX, Math.max(usual, spec.getBackoffMinMs())));
        }
        checkRange("backoff_max_ms", spec.getBackoffMaxMs(), 1, DELAY_MS_MAX);
        if (spec.getBackoffMinMs() == 0) {
            spec.setBackoffMinMs(Math.min(BACKOFF_MIN_MS_DEFAULT, spec.getBackoffMaxMs()));
        }
        checkRange("backoff_min_ms", spec.getBackoffMinMs(), 1, spec.getBackoffMaxMs());
    }

    private static void completeDeadLetters(GroupSpec.Builder spec, ChannelPattern channels) {
        if (spec.getDeadLetterChannel().isEmpty()) {
            check(
                    spec.getAttemptsMax() == 0,
                    "attempts_max",
                    Integer.toUnsignedString(spec.getAttemptsMax()),
                    "a dead-letter channel for the messages that use up their attempts");
            return;
        }
        String channel = deadLetterChannel(spec.getDeadLetterChannel());
        check(!channels.covers(channel), "dead_letter_channel", channel, "a channel outside " + channels);
        spec.setDeadLetterChannel(channel);
        if (spec.getAttemptsMax() == 0) {
            spec.setAttemptsMax(spec.hasWebhook() ? WEBHOOK_ATTEMPTS_DEFAULT : ATTEMPTS_DEFAULT);
        }
        checkRange("attempts_max", spec.getAttemptsMax(), 1, ATTEMPTS_MAX);
    }

    private static String deadLetterChannel(String written) {
        try {
            return ChannelName.parse(written).full();
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException("dead_letter_channel." + invalid.getMessage(), invalid);
        }
    }

    private static void checkRange(String name, int value, int min, int max) {
        check(value >= min && value <= max, name, Integer.toUnsignedString(value), min + " to " + max);
    }
}
