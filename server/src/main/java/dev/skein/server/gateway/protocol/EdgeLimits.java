package dev.skein.server.gateway.protocol;

import java.util.concurrent.TimeUnit;

/** The limits of the gateway, each with what happens when it is reached. */
public final class EdgeLimits {

    /** A frame from a client. Reached: WebSocket close 1009, HTTP 413. */
    public static final int FRAME_BYTES_MAX = 64 << 10;

    /** Chunks of a request body without an API key. Each costs about as much to decode as a kilobyte. Reached: 413. */
    public static final int BODY_CHUNKS_MAX = 256;

    /** Such a request as it is sent, because a chunk's header can be longer than its data. Reached: HTTP 413. */
    public static final int CHUNKED_BYTES_MAX = 256 << 10;

    /** Header lines of a request, and likewise its trailer lines. Reached: HTTP 400. */
    public static final int HEADER_LINES_MAX = 128;

    /** HTTP requests that a client sends ahead of their responses. Reached: the connection is closed. */
    public static final int PIPELINED_REQUESTS_MAX = 8;

    /** The body of a server API request with a valid key. Reached: HTTP 413. */
    public static final int API_BODY_BYTES_MAX = 8 << 20;

    /** All server API bodies above the frame limit that a node is receiving at one time. Reached: HTTP 503. */
    public static final int API_BUFFER_BYTES_MAX = 64 << 20;

    /** Payload bytes that one broadcast has in flight. Reached: the remaining channels wait. */
    public static final int BROADCAST_BYTES_IN_FLIGHT_MAX = 2 << 20;

    /** How long a subscribe may delay later commands for its channel. SDKs wait 5 s. Reached: error 100. */
    public static final long SUBSCRIBE_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);

    /** A WebSocket message with only subscribes, as SDKs send after a reconnect. Reached: close 1009. */
    public static final int SUBSCRIBES_BYTES_MAX = 192 << 10;

    /** Unanswered publishes and reads of a session. Reached: error 111. */
    public static final int COMMANDS_IN_FLIGHT_MAX = 256;

    /** A client's first frames, which connect and subscribe: they give way to all that others want of the event loop. */
    public static final int FRAMES_IN_TURN = 4;

    /** For so long; answers to pings come later, and never wait. */
    public static final long NEW_NANOS = TimeUnit.SECONDS.toNanos(8);

    /**
     * Bytes of commands that wait for their turn, for the connect's response, or for earlier publishes to the same
     * channel. Reached: they run at once; 3013; error 111.
     */
    public static final int WAITING_BYTES_MAX = 256 << 10;

    /** Commands of a WebSocket that wait for their user's time slice. Reached: the socket is not read. */
    public static final int BACKLOG_BYTES_TO_PAUSE = 8 << 10;

    /** The same of any session. Reached: 3013. */
    public static final int BACKLOG_BYTES_MAX = 1 << 20;

    /** The same of all of a user's sessions on a node. Reached: 3013. */
    public static final int USER_BACKLOG_BYTES_MAX = 16 << 20;

    /** Unanswered reads among them, each of which may be a long answer. Reached: error 111. */
    public static final int READS_IN_FLIGHT_MAX = 8;

    /** What is piled up for a client that takes nothing. Reached: 3008. */
    public static final long QUEUE_BYTES_MAX = 1 << 20;

    /** The same between two looks: what answers may bring until then. Reached: 3008. */
    public static final long QUEUE_BYTES_HARD_MAX = 4 << 20;

    /** How long a client may take nothing although there is something. Reached: 3008. */
    public static final long STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** How long a client's system may acknowledge nothing of what it was sent; every client is sent pings. Reached: the connection is gone. Only on Linux. */
    public static final int UNACKNOWLEDGED_MILLIS_MAX = 35_000;

    /** How long a connection may be without a session. Reached: 3502. */
    public static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long what a client follows without asking may take to begin. Reached: error 100, and the client tries again. */
    public static final long CONNECT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(4_500);

    /** Between pings. */
    public static final int PING_SECONDS = 25;

    /** Pings of a WebSocket's client between two of ours. Reached: 3013. */
    public static final int PINGS_MAX = 256;

    /** How often a session whose client has left looks whether its publishes are answered. */
    public static final int LINGER_TRY_MILLIS = 10;

    /** How long the answer to a ping may take. Reached: 3012. */
    public static final long PONG_NANOS_MAX = TimeUnit.SECONDS.toNanos(8);

    /**
     * The same where the answer is a request by itself, perhaps on a connection of its own. Without answers a phone that has vanished would be there until the system
     * gives its connection up, a quarter of an hour later.
     */
    public static final long EMULATED_PONG_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

    /** How long a client may take to come with a new token when its own has expired. Reached: 3005. */
    public static final long EXPIRED_NANOS_MAX = TimeUnit.SECONDS.toNanos(25);

    /** The same for a subscription. Reached: 2501, or 3006 when the server made it. */
    public static final long EXPIRED_MILLIS_MAX = TimeUnit.NANOSECONDS.toMillis(EXPIRED_NANOS_MAX);

    /** How long before its token ends a client is asked for another, unless a tenth of what is left is less. */
    public static final long REFRESH_AHEAD_MILLIS_MAX = 10_000;

    /** Publications in one answer. More are cut. */
    public static final int HISTORY_MAX = 300;

    /** How long a publish is tried: clients wait for five seconds. */
    public static final int PUBLISH_TIMEOUT_MILLIS = 4_500;

    /** Members in one answer. More: error 106. */
    public static final int MEMBERS_MAX = 4_000;

    /** Bytes of publications or members in one answer, which must fit into what may be piled up. More: cut; error 106. */
    public static final int ANSWER_BYTES_MAX = 640 << 10;

    /** Unanswered questions of a session for who is there. Reached: error 111. */
    public static final int PRESENCE_IN_FLIGHT_MAX = 8;

    /** Joins and leaves that wait for their session's time slice: more than its backlog could hold. Reached: 3008. */
    public static final int PRESENCE_EVENTS_WAITING_MAX = 32_768;

    /** Requests in one batch of the server API. More: HTTP 400. */
    public static final int BATCH_MAX = 100;

    /** Channels of one broadcast of the server API. More: error 107. */
    public static final int BROADCAST_MAX = 1_000;

    /** Connections that wait to come in. Reached: the system doesn't answer the next, and the client's system asks again a second later. */
    public static final int NEWCOMERS_MAX = 2_500;

    /** Unanswered requests of the server API at a node. Reached: HTTP 503. */
    public static final int API_CALLS_MAX = 1_024;

    /** Channels that a node names to the server API. More: error 107. */
    public static final int CHANNELS_TOLD_MAX = 10_000;

    /** A session that is sent away waits for answers that are under way, so often and so long each time. Reached: it goes without them. */
    public static final int LEAVE_TRIES_MAX = 20;

    public static final int LEAVE_TRY_MILLIS = 50;

    /** How long a client may take to agree to the end, or to take what it was sent before. */
    public static final long CLOSE_WAIT_SECONDS = 5;

    /** Store pages that a session reads at a time: together half of what may pile up for it. */
    public static final int READS_MAX = 4;

    private EdgeLimits() {}
}
