package dev.skein.local.check;

/** What is checked, with the guarantee it belongs to. */
public enum Promise {
    ACKED_NOT_LOST(
            "G1", "C1", "an acknowledged message is on every replica and in every history, at its receipt's serial"),
    ONE_ORDER("G2", "C2", "each serial of a channel holds one message, the same everywhere"),
    GAPLESS("G2", "C3", "serials are 1, 2, 3 ... without a gap on every replica"),
    REAL_TIME_ORDER("G2", "C6", "a message published after an acknowledgement gets a later serial"),
    REPLICAS_EQUAL("G2", "C11", "all replicas hold the same history, down to log times and producer sequences"),
    AT_MOST_ONCE("G3", "C5", "a publish takes effect at most once"),
    RETRY_FINDS_ORIGINAL("G3", "C5", "a retry in another region gets the original serial"),
    PUBLISHER_ORDER("G4", "C4", "one publisher's messages to a channel keep their order"),
    SUBSCRIBER_ORDER("G5", "C4", "a subscriber gets each serial once and in order, across all reconnects"),
    SUBSCRIBER_COMPLETE("G5", "C4", "a subscriber misses nothing and sees no gap"),
    ONLY_COMMITTED("G6", "C2", "every delivered message is in the final history"),
    FAILED_NEVER_APPEARS("G7", "C7", "a message reported as failed never appears"),
    PUBLISHES_END("G7", "C7", "every publish ends with a receipt, a failure or an unknown outcome"),
    BOUNDED_OUTAGE("G8", "C14", "publishing stops for no longer than allowed when a region is lost"),
    MONOTONIC_READS("G2", "C8", "a channel's last serial never decreases, and covers every acknowledgement"),
    RESUME_EXACT("G5", "C9", "a resumed subscription continues with the next message"),
    CONDITION_HOLDS("G2", "C10", "at most one conditional publish follows a serial; a refusal names the last one"),
    DIGESTS_EQUAL("G2", "C11", "replicas that have applied the same entries are in the same state, at any moment"),
    ONE_LEADER_A_TERM("G2", "C12", "a shard has one leader in a term"),
    MEMBERS_KNOWN("G2", "C13", "presence converges to the actual members in every region"),
    RECOVERS("G8", "C14", "publishing and delivery recover after faults, and pause no longer than allowed"),
    ISOLATED("G8", "C15", "slow clients are disconnected with a reason, and do not delay others"),
    QUIET_IN_THE_END("G8", "C16", "every shard has a leader, no replica is behind or fenced, nothing has leaked"),
    DAMAGE_REFUSED("G9", "T", "a node with corrupt storage repairs it or refuses it with a reason"),
    MESSAGE_TIMES("G10", "C17", "a message's time lies between its send and its acknowledgement"),
    EXPIRES_ON_TIME("G10", "C18", "a message is reported as expired only after its time to live has passed"),
    DELETED_IS_GONE("G11", "C19", "no read that begins after a deletion returns the message"),
    ONLY_DELETED_IS_GONE("G11", "C20", "every other message is read, and a deletion has exactly one notice"),
    ERASED("G11", "C21", "once erasure is reported, no file of any node holds the payload"),
    RECOVERY_KEEPS_HISTORY("G12", "C22", "a recovery keeps what a survivor had, and all that is acknowledged later"),
    POSITIONS_HOLD("G12", "C23", "a position resumes exactly, or is reported as lost only if it is"),
    OLD_VOTERS_FENCED("G12", "C24", "a lost node that returns stops, and acknowledges nothing"),
    CHANGE_FAILS_NOTHING("G8", "C25", "no publish fails while nodes, regions or gateways change"),
    CHANGE_MEETS_TARGETS("G8", "C26", "a change ends in time, with few moves and an even result"),
    GROUP_HANDLES_ALL("G13", "C27", "a group's workers handle every message, each channel in order"),
    CONFIRMED_NEVER_RETURNS("G13", "C28", "a message whose acknowledgement was confirmed never comes again"),
    PATTERN_RESUMES_EXACTLY("G5", "C29", "a pattern subscription gets each message once and in order, from its tokens"),
    WEBHOOK_GETS_ALL("G13", "C30", "a webhook gets every message, each channel in order"),
    REMOVED_WRITES_NOTHING("G14", "C31", "a removed user writes nothing to the room until they are added again"),
    REMOVED_GETS_NOTHING("G14", "C32", "a removed user is sent nothing after the removal until they are added again"),
    REMOVALS_EXERCISED("G14", "C33", "users are removed under every fault, refused at every port, and served again");

    private final String guarantee;
    private final String rule;
    private final String text;

    Promise(String guarantee, String rule, String text) {
        this.guarantee = guarantee;
        this.rule = rule;
        this.text = text;
    }

    /** G1 to G14. */
    public String guarantee() {
        return guarantee;
    }

    /** The checker's number, C1 to C33; T for damaged files. */
    public String rule() {
        return rule;
    }

    public String text() {
        return text;
    }
}
