package dev.skein.systemtests.model.reference;

/**
 * A namespace's retention. 0 means no limit.
 *
 * @param messages the most readable messages in a channel
 * @param asBytes whether that limit is given to the server in bytes
 * @param ageHours a message is gone at this age
 * @param forgets whether empty channels are forgotten; needs an age
 */
public record Policy(int messages, boolean asBytes, int ageHours, boolean forgets, boolean latestPerKey) {
    public static final Policy UNLIMITED = new Policy(0, false, 0, false, false);

    /** Each limit that is the looser one, as a restore chooses it. A limit in messages and one in bytes cancel. */
    public Policy looser(Policy other) {
        boolean limited = messages != 0 && other.messages != 0 && asBytes == other.asBytes;
        return new Policy(
                limited ? Math.max(messages, other.messages) : 0,
                limited && asBytes,
                ageHours == 0 || other.ageHours == 0 ? 0 : Math.max(ageHours, other.ageHours),
                forgets && other.forgets,
                latestPerKey && other.latestPerKey);
    }
}
