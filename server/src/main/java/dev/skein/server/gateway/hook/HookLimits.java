package dev.skein.server.gateway.hook;

import java.util.concurrent.TimeUnit;

/** The limits of hooks that are not configured, each with what happens when it is reached. */
public final class HookLimits {

    /** The body of a hook's response. Reached: error 100. */
    public static final int RESPONSE_BYTES_MAX = 1 << 20;

    /** A user's id in the connect hook's response. Reached: error 100. */
    public static final int USER_BYTES_MAX = 256;

    /** Requests of a node that wait for one hook. Reached: error 111. */
    public static final int WAITING_MAX = 4_096;

    /** The same in bytes. Reached: error 111. */
    public static final int WAITING_BYTES_MAX = 16 << 20;

    /** Requests of one client in flight. Reached: its next requests wait. */
    public static final int CLIENT_IN_FLIGHT_MAX = 8;

    /** How long a request waits behind others of its client, or the hook's timeout if longer. Reached: error 111. */
    public static final long CLIENT_WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);

    /** How long an admission to a channel serves a user's unread counts and read markers. */
    public static final long COUNT_APPROVAL_MILLIS = 300_000;

    /** Such approvals that a node keeps. Reached: the hook is asked again. */
    public static final int COUNT_APPROVALS_MAX = 50_000;

    private HookLimits() {}
}
