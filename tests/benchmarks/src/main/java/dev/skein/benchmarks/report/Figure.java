package dev.skein.benchmarks.report;

/** Everything that a row can say. The names in JSON are API. */
public enum Figure {
    /** Messages acknowledged, or read, a second. */
    MSGS_PER_SEC("msgsPerSec", "msg/s", 0, true),
    /** Copies of messages that reached subscribers, a second. */
    DELIVERIES_PER_SEC("deliveriesPerSec", "deliv/s", 0, true),
    /** Publish to acknowledgement; of fan-out: publish to delivery. */
    P50_MS("p50Ms", "p50 ms", 2, false),
    P99_MS("p99Ms", "p99 ms", 2, false),
    P999_MS("p999Ms", "p99.9 ms", 2, false),
    /** Publish to delivery. */
    DELIVERY_P50_MS("deliveryP50Ms", "deliv p50", 2, false),
    DELIVERY_P99_MS("deliveryP99Ms", "deliv p99", 2, false),
    DELIVERY_P999_MS("deliveryP999Ms", "deliv p99.9", 2, false),
    /** The time to read a channel's newest page, and its median by that of a publish. */
    PAGE_P50_MS("pageP50Ms", "page p50", 2, false),
    PAGE_P99_MS("pageP99Ms", "page p99", 2, false),
    PAGE_BY_PUBLISH("pageByPublish", "page/publish", 2, false),
    /** The median time of a folded page by that of a plain one. */
    FOLDED_BY_PLAIN("foldedByPlain", "folded/plain", 2, false),
    /** The same with ten times the changes, with very many reactions, and with appends, each by that folded page. */
    TENFOLD_BY_FOLDED("tenfoldByFolded", "10x/folded", 2, false),
    POPULAR_BY_FOLDED("popularByFolded", "popular/folded", 2, false),
    STREAMING_BY_FOLDED("streamingByFolded", "streaming/folded", 2, false),
    /** The servers' CPU time for a user's publish to a large room, by that for a small one. */
    LARGE_BY_SMALL_ROOM("largeBySmallRoom", "large/small", 2, false),
    /** The same for a mention of everybody. */
    MENTION_LARGE_BY_SMALL_ROOM("mentionLargeBySmallRoom", "mention large/small", 2, false),
    /** The median time of a page around a serial, at a time, and of a thread, each by that of a cold newest page. */
    AROUND_BY_NEWEST("aroundByNewest", "around/newest", 2, false),
    AT_BY_NEWEST("atByNewest", "at/newest", 2, false),
    THREAD_BY_NEWEST("threadByNewest", "thread/newest", 2, false),
    /** The median time for the first page of a user's rooms, by that for a page of folded history. */
    LIST_BY_PAGE("listByPage", "list/page", 2, false),
    /** Heap in use of one server that one more participant takes, in bytes. */
    HEAP_PER_PARTICIPANT("heapBytesPerParticipant", "heap B/participant", 1, false),
    /** Bytes that all servers read, from files and sockets, for each byte of payload in a page. */
    BYTES_READ("bytesReadPerPayloadByte", "read/B", 1, false),
    /** Snapshots of replicas that the workload requested, and that were taken during the run. */
    SNAPSHOTS("snapshots", "snapshots", 0, false),
    /** Longest time without an acknowledgement after a failure. */
    GAP_P50_MS("gapP50Ms", "gap p50", 0, false),
    GAP_P99_MS("gapP99Ms", "gap p99", 0, false),
    /** Processor seconds of all servers for a million messages (of fan-out: of deliveries). */
    SERVER_CPU("serverCpuSecPerMillion", "srv cpu-s/M", 2, false),
    /** Processor seconds of the load generator for a million messages. */
    CLIENT_CPU("clientCpuSecPerMillion", "cli cpu-s/M", 2, false),
    /** Messages that were acknowledged and couldn't be read back. */
    MISSING("ackedButMissing", "missing", 0, false),
    /** Publish to acknowledgement, less the round trip to the nearest region. */
    ACK_BEYOND_P50_MS("ackBeyondRttP50Ms", "ack-rtt p50", 2, false),
    ACK_BEYOND_P99_MS("ackBeyondRttP99Ms", "ack-rtt p99", 2, false),
    /** Delivery in the worse of the other regions, less acknowledgement and one way's delay. */
    DELIVERY_BEYOND_P50_MS("deliveryBeyondOneWayP50Ms", "deliv-way p50", 2, false),
    DELIVERY_BEYOND_P99_MS("deliveryBeyondOneWayP99Ms", "deliv-way p99", 2, false),
    /** Percent of one core that all servers together take. */
    IDLE_CPU("cpuPercentOfCore", "cpu %core", 1, false),
    /** TCP payload bytes between regions, in both directions, per byte of message payload and remote region. */
    WAN_PER_PAYLOAD_BYTE("wanBytesPerPayloadByte", "wan B/B", 2, false),
    /** The same bytes, and the least number of packets that carry them, per message and remote region. */
    WAN_BYTES("wanBytesPerMessage", "wan B/msg", 0, false),
    WAN_PACKETS("wanPacketsPerMessage", "wan packets/msg", 2, false),
    /** Throughput in the first and second period after a start (usually 30 s each), and the second by the warm one. */
    FIRST_PERIOD_PER_SEC("firstPeriodMsgsPerSec", "first msg/s", 0, true),
    SECOND_PERIOD_PER_SEC("secondPeriodMsgsPerSec", "second msg/s", 0, true),
    SECOND_PERIOD_SHARE("secondPeriodByWarm", "second/warm", 2, true),
    /** Resident memory of the largest server. */
    RSS_MIB("rssMiB", "rss MiB", 0, false),
    /** Resident memory of a server that one more shard's replica takes. */
    RESIDENT_PER_REPLICA("residentKibPerReplica", "KiB/replica", 0, false),
    /** Heap in use that one more idle connection takes, in bytes. */
    HEAP_PER_CONNECTION("heapBytesPerConnection", "heap B/conn", 0, false),
    /** From the launch of more gateways until all were ready. */
    READY_SECONDS("readySeconds", "ready s", 1, false),
    /** From their launch until every gateway had within 10 % of the mean of the connections. */
    EVEN_SECONDS("evenSeconds", "even s", 1, false),
    /** The largest distance of a gateway's connections from the mean, in percent of it. */
    UNEVEN_PERCENT("unevenPercent", "uneven %", 1, false),
    /** From SIGTERM until the gateways had ended and their clients were connected elsewhere. */
    DRAIN_SECONDS("drainSeconds", "drain s", 1, false),
    /** From the first viewer's connect until all had their rooms open. */
    JOIN_SECONDS("joinSeconds", "join s", 1, false),
    /** CPU time of all servers for one viewer's connect and rooms, in microseconds. */
    JOIN_CPU("joinCpuMicros", "join cpu us", 0, false),
    /** Reads at the replicas while all viewers joined. */
    JOIN_READS("joinReads", "join reads", 0, false),
    /** Bytes that one viewer received while all of them acted once. */
    BYTES_PER_VIEWER("bytesPerViewer", "B/viewer", 0, false),
    /** CPU time of all servers in that period, in microseconds per viewer. */
    CPU_PER_VIEWER("cpuMicrosPerViewer", "cpu us/viewer", 0, false),
    /** Messages and changes that the rooms held afterwards, per viewer. */
    STORED_PER_VIEWER("storedPerViewer", "stored/viewer", 2, false),
    /** From the kill of a gateway until every viewer had the right transcript, totals and count of viewers. */
    AGREED_SECONDS("agreedSeconds", "agreed s", 1, false),
    /** Another user's p99 beside a user in a loop, divided by their p99 alone, for the worst kind of loop. */
    PUBLISH_SLOWDOWN("publishSlowdown", "publish x", 1, false),
    PAGE_SLOWDOWN("pageSlowdown", "page x", 1, false),
    /** {@link #JOIN_CPU} once as many sockets have come and gone several times. */
    WARM_JOIN_CPU("warmJoinCpuMicros", "warm join us", 0, false),
    /** That figure divided by Nchan's. */
    JOIN_TO_NCHAN("warmJoinCpuToNchan", "join/Nchan", 2, false),
    /** The p99 of delivery divided by the best peer's. */
    DELIVERY_TO_PEER("deliveryP99ToBestPeer", "p99/peer", 2, false),
    /** Gaps in what was delivered, and messages delivered twice. */
    GAPS("gaps", "gaps", 0, false),
    DUPLICATES("duplicates", "duplicates", 0, false),
    /** Bytes written towards the disk by one replica for each byte of payload. */
    BYTES_WRITTEN("bytesWrittenPerPayloadByte", "written/B", 2, false),
    /** Context switches per message (of fan-out: per delivery), of all servers and of the load generator. */
    SERVER_SWITCHES("serverContextSwitchesPerMessage", "switches/msg", 3, false),
    CLIENT_SWITCHES("clientContextSwitchesPerMessage", "cli switches", 3, false),
    /** System calls of the read and write families per message. */
    SERVER_IO_CALLS("serverIoCallsPerMessage", "io calls/msg", 3, false),
    CLIENT_IO_CALLS("clientIoCallsPerMessage", "cli io calls", 3, false),
    /** TCP segments with data that were sent, per message. */
    SERVER_SEGMENTS("serverTcpSegmentsPerMessage", "segments/msg", 3, false),
    CLIENT_SEGMENTS("clientTcpSegmentsPerMessage", "cli segments", 3, false),
    /** TCP payload bytes that were sent, per message. */
    SERVER_NETWORK_BYTES("serverNetworkBytesPerMessage", "net B/msg", 0, false),
    CLIENT_NETWORK_BYTES("clientNetworkBytesPerMessage", "cli net B", 0, false),
    /** Bytes that all servers wrote towards the disk, per message. */
    DISK_BYTES("diskBytesPerMessage", "disk B/msg", 0, false),
    /** The servers' counts per second, in a workload without messages. */
    SWITCHES_PER_SEC("serverContextSwitchesPerSec", "switches/s", 0, false),
    IO_CALLS_PER_SEC("serverIoCallsPerSec", "io calls/s", 0, false),
    SEGMENTS_PER_SEC("serverTcpSegmentsPerSec", "segments/s", 0, false),
    NETWORK_BYTES_PER_SEC("serverNetworkBytesPerSec", "net B/s", 0, false),
    DISK_BYTES_PER_SEC("diskBytesPerSec", "disk B/s", 0, false),
    /** Publishes that failed or were never answered, in all. */
    FAILED("failed", "failed", 0, false);

    private final String json;
    private final String heading;
    private final int decimals;
    private final boolean moreIsBetter;

    Figure(String json, String heading, int decimals, boolean moreIsBetter) {
        this.json = json;
        this.heading = heading;
        this.decimals = decimals;
        this.moreIsBetter = moreIsBetter;
    }

    /** Its name in JSON. */
    public String json() {
        return json;
    }

    /** Its column's heading. */
    public String heading() {
        return heading;
    }

    /** Digits after the point. */
    public int decimals() {
        return decimals;
    }

    /** Whether it belongs in the table of counts. */
    public boolean isCount() {
        return compareTo(SERVER_SWITCHES) >= 0 && compareTo(DISK_BYTES_PER_SEC) <= 0;
    }

    /** Whether a larger value is a better one. */
    public boolean moreIsBetter() {
        return moreIsBetter;
    }
}
