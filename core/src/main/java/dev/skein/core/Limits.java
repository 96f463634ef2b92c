package dev.skein.core;

/**
 * Every fixed limit, with its reason and what happens when it is reached. Limits that a user may set are in the configuration
 * or in the namespace.
 */
public final class Limits {

    /** Bytes of one Raft entry: larger entries block the shared log and links for too long. Reached: the next entry starts. */
    public static final int ENTRY_BYTES_MAX = 1 << 20;

    /** Entries a shard has proposed but not applied: more only queue. Reached: publishes wait in the shard's queue. */
    public static final int ENTRIES_IN_FLIGHT_MAX = 32;

    /** Bytes waiting to be proposed in one shard. Reached: OVERLOADED. */
    public static final long PROPOSE_QUEUE_BYTES_MAX = 16L << 20;

    /** Publishes waiting to be proposed in one shard: small ones cost more than their bytes. Reached: OVERLOADED. */
    public static final int PROPOSE_QUEUE_PUBLISHES_MAX = 16_384;

    /**
     * How much longer than they must a shard's commits may take, in milliseconds. Beyond that, whoever waits only costs the time and memory that the node lacks,
     * and keeps the leader's signs of life from its followers. Reached: OVERLOADED.
     */
    public static final long COMMIT_DELAY_MS_MAX = 250;

    /** Largest message a namespace may allow: a message must fit into an entry with room for its neighbours. */
    public static final int MESSAGE_BYTES_CEILING = 512 << 10;

    /** Default of a namespace's largest message. Reached: MESSAGE_TOO_LARGE. */
    public static final int MESSAGE_BYTES_DEFAULT = 256 << 10;

    /** Messages of one publish. Reached: BATCH_TOO_LARGE. */
    public static final int MESSAGES_PER_PUBLISH_MAX = 1_000;

    /** Bytes of one publish; it must fit into one entry. Reached: BATCH_TOO_LARGE. */
    public static final int PUBLISH_BYTES_MAX = 768 << 10;

    /** Longest time for which a node retries a publish, in milliseconds. Longer timeouts are cut to it. */
    public static final long PUBLISH_TIMEOUT_MS_MAX = 60_000;

    /** Message id, in bytes: it stands in an index key. Reached: INVALID_ARGUMENT. */
    public static final int MESSAGE_ID_BYTES_MAX = 64;

    /** Message key, in bytes. Reached: INVALID_ARGUMENT. */
    public static final int MESSAGE_KEY_BYTES_MAX = 256;

    /** A message's author, in bytes. Reached: INVALID_ARGUMENT. */
    public static final int AUTHOR_BYTES_MAX = 256;

    /** A reaction, in bytes: enough for any emoji. Reached: INVALID_ARGUMENT. */
    public static final int REACTION_BYTES_MAX = 64;

    /** The longest slow mode, and the longest interval between a user's read markers. */
    public static final long PAUSE_MS_MAX = 6L * 3_600_000;

    /** Channels of a namespace with a slow mode of their own. They are part of the control state. */
    public static final int SLOW_CHANNELS_MAX = 256;

    /** The highest limit of a user's connections, or of their writes per second. */
    public static final int USER_LIMIT_MAX = 1_000_000;

    /** Different reactions to one message; any number of users may add each. Reached: TOO_MANY_CHANGES. */
    public static final int REACTION_KINDS_MAX = 64;

    /** Edits and appends of one message: a deletion removes them in one step. Reached: TOO_MANY_CHANGES. */
    public static final int REVISIONS_MAX = 8_192;

    /** Payload bytes appended to a message since its last edit: a page holds them all. Reached: TOO_MANY_CHANGES. */
    public static final int APPENDED_BYTES_MAX = 256 << 10;

    /** Headers and other fields of a user's append. Every page reads them, so the rest counts as appended bytes. */
    public static final int APPEND_FIELDS_BYTES_FREE = 1 << 10;

    /** Where users' writes are limited, their appends count as at least this many bytes. Each costs a page a read. */
    public static final int LIMITED_APPEND_BYTES_MIN = 512;

    /** Serials of one deletion in a namespace with changes; a purge has no limit. Reached: INVALID_ARGUMENT. */
    public static final int DELETED_RANGE_MAX = 4_096;

    /** Channels of one request for unread counts. Reached: INVALID_ARGUMENT. */
    public static final int UNREAD_CHANNELS_MAX = 1_000;

    /** An unread count; a tenth of it in a request for more than 100 channels. Reached: the count says "more". */
    public static final int UNREAD_MAX = 1_000;

    /** Participants of a room: each is two rows in every snapshot of its shard. Reached: ROOM_LIMIT. */
    public static final int PARTICIPANTS_MAX = 200_000;

    /** Users whom one member may add to an open room. Reached: only moderators and services add more. */
    public static final int MEMBER_ADDITIONS_MAX = 1_000;

    /** Pinned messages of a room. Reached: a further pin is refused. */
    public static final int PINS_MAX = 100;

    /** Users whom one message names. Each costs a row on every replica. */
    public static final int MENTIONS_MAX = 50;

    /** Unread mentions that are counted in a room. */
    public static final int UNREAD_MENTIONS_MAX = 1_000;

    /** Rooms that a user can have in a namespace at least. Each shard allows twice its share. Reached: ROOM_LIMIT. */
    public static final int USER_ROOMS_MIN = 10_000;

    /** A room's description, in bytes: a list of rooms holds one for each. Reached: INVALID_ARGUMENT. */
    public static final int ROOM_DESCRIPTION_BYTES_MAX = 2 << 10;

    /** A page of a user's rooms, in bytes. Reached: the page ends after that room. */
    public static final int ROOM_LIST_BYTES_MAX = 96 << 10;

    /** Of a user's session to one channel. Each multiplies its fan-out. Reached: TOO_MANY_SUBSCRIPTIONS. */
    public static final int USER_CHANNEL_SUBSCRIPTIONS_MAX = 32;

    /** The longest mute, in milliseconds (365 days). Reached: INVALID_ARGUMENT. */
    public static final long MUTE_MS_MAX = 365L * 24 * 3_600_000;

    /** Rooms in a page of a user's list. Reached: INVALID_ARGUMENT. */
    public static final int ROOM_PAGE_MAX = 100;

    /** Watches of one user's list on a node: each may hold an unread page. Reached: QUOTA_EXCEEDED. */
    public static final int ROOM_WATCHES_MAX = 32;

    /** Headers of one message. Reached: INVALID_ARGUMENT. */
    public static final int HEADERS_MAX = 32;

    /** Bytes of a header key. Reached: INVALID_ARGUMENT. */
    public static final int HEADER_KEY_BYTES_MAX = 128;

    /**
     * Sequences per producer and shard whose serials are remembered. A client has at most this many unanswered messages per
     * shard, so that every retry finds its original. Older: SEQUENCE_TOO_OLD.
     */
    public static final int PRODUCER_SEQUENCES_REMEMBERED = 8_192;

    /** Log time after which a silent producer is forgotten, in milliseconds (7 days). After that: UNKNOWN_PRODUCER. */
    public static final long PRODUCER_IDLE_MS_MAX = 7L * 24 * 3600 * 1000;

    /** The whole life of a user's producer that has stored nothing but read markers. After that: UNKNOWN_PRODUCER. */
    public static final long PROVISIONAL_PRODUCER_MS_MAX = 10 * 60 * 1000;

    /** Shards of a namespace. Reached: INVALID_ARGUMENT. */
    public static final int SHARDS_MAX = 1_024;

    /** Default shards of a namespace. */
    public static final int SHARDS_DEFAULT = 24;

    /** Messages of a history page. Larger limits are cut to it. */
    public static final int HISTORY_PAGE_MAX = 1_000;

    /** Bytes of a history page: keeps a response well under gRPC's message limit. Reached: the page ends. */
    public static final int HISTORY_PAGE_BYTES_MAX = 1 << 20;

    /** Subscriptions of a session. Reached: TOO_MANY_SUBSCRIPTIONS. */
    public static final int SUBSCRIPTIONS_PER_SESSION_MAX = 10_000;

    /** Sessions of a node. Reached: OVERLOADED with a route elsewhere. */
    public static final int SESSIONS_MAX = 50_000;

    /** Unanswered publishes of a session. Reached: OVERLOADED. */
    public static final int PUBLISHES_IN_FLIGHT_MAX = 4_096;

    /** Bytes of unanswered publishes of a session. Reached: OVERLOADED. */
    public static final long PUBLISH_BYTES_IN_FLIGHT_MAX = 16L << 20;

    /** gRPC's inbound message limit between nodes and for clients: an entry and its framing. */
    public static final int GRPC_MESSAGE_BYTES_MAX = 4 << 20;

    /** Namespaces in a configuration file, and of a cluster below feature level 9. Reached: INVALID_ARGUMENT. */
    public static final int NAMESPACES_MAX = 256;

    /** Bytes of a tenant's settings, keys and groups, up to which it can add more. Reached: INVALID_ARGUMENT. */
    public static final int TENANT_STATE_BYTES_MAX = 32 << 10;

    /** Admin calls a second of a tenant at one node. Five seconds' worth may come at once. Reached: QUOTA_EXCEEDED. */
    public static final int TENANT_CALLS_PER_SECOND = 20;

    /** Keys that a tenant creates and users that it erases in a day, at one node. Reached: QUOTA_EXCEEDED. */
    public static final int TENANT_RECORDS_PER_DAY = 1_000;

    /** API keys of a cluster below feature level 9. Reached: INVALID_ARGUMENT. */
    public static final int KEYS_MAX = 4_096;

    /** Capabilities of a key or token. Reached: INVALID_ARGUMENT. */
    public static final int CAPABILITIES_MAX = 64;

    /** Token revocations below feature level 7. Reached: INVALID_ARGUMENT. */
    public static final int TOKEN_REVOCATIONS_MAX = 4_096;

    /** Longest life of a token, in milliseconds (31 days): how long its revocation is remembered. */
    public static final long TOKEN_LIFETIME_MS_MAX = 31L * 24 * 3600 * 1000;

    /** Client id of a member, in bytes: it stands in an index key. Reached: INVALID_ARGUMENT. */
    public static final int MEMBER_CLIENT_BYTES_MAX = 128;

    /** User of a member, in bytes: it stands in an index key. Reached: INVALID_ARGUMENT. */
    public static final int MEMBER_USER_BYTES_MAX = 256;

    /** Each of a member's two infos, in bytes: all of a channel's members are sent to whoever asks. Reached: INVALID_ARGUMENT. */
    public static final int MEMBER_INFO_BYTES_MAX = 4 << 10;

    /** Default of a namespace's members in a channel. Reached: TOO_MANY_MEMBERS. */
    public static final int MEMBERS_DEFAULT = 50_000;

    /** Most that a namespace may allow: an answer with all of them takes hundreds of megabytes already. Reached: INVALID_ARGUMENT. */
    public static final int MEMBERS_CEILING = 1_000_000;

    /** Default of how long members stay whose node isn't heard of, in milliseconds. */
    public static final long PRESENCE_LEASE_MS_DEFAULT = 15_000;

    /** Shortest lease, in milliseconds: one lost sign of life must not end a node's members. Reached: INVALID_ARGUMENT. */
    public static final long PRESENCE_LEASE_MS_MIN = 3_000;

    /** Longest lease, in milliseconds: so long are ghosts seen. Reached: INVALID_ARGUMENT. */
    public static final long PRESENCE_LEASE_MS_MAX = 600_000;

    /** Members that enter or leave with one change: what one entry does must not hold up those behind it. Reached: INVALID_ARGUMENT. */
    public static final int MEMBERS_PER_CHANGE_MAX = 2_000;

    /** Bytes of one change of presence; it must fit into one entry. Reached: INVALID_ARGUMENT. */
    public static final int PRESENCE_CHANGE_BYTES_MAX = 512 << 10;

    /** Changes of presence that a shard has proposed and not applied. Reached: OVERLOADED. */
    public static final int PRESENCE_CHANGES_IN_FLIGHT_MAX = 64;

    /** Holders of members in a shard: one for each node's life, and those about to be forgotten. Reached: OVERLOADED. */
    public static final int PRESENCE_HOLDERS_MAX = 1_024;

    /** Members of a page. Larger limits are cut to it. */
    public static final int MEMBERS_PAGE_MAX = 5_000;

    /** Bytes of a page of members: it must fit into a gRPC message with room to spare. Reached: the page ends. */
    public static final int MEMBERS_PAGE_BYTES_MAX = 1 << 20;

    private Limits() {}
}
