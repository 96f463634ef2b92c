package dev.skein.server.gateway.console;

import com.google.common.base.Suppliers;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.StatusResponse;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.proto.gossip.v1.ShardLed;
import dev.skein.router.RouterNode.MemberState;
import dev.skein.router.RouterNode.MemberView;
import dev.skein.server.gateway.console.api.ConsoleApi;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/**
 * What the console's pages show. It looks once a second, keeps what changed, and tells those who watch the same text, written once. Thread-safe.
 *
 * <p>While nobody reads it, it writes no text, and builds the cluster's status only when a node or a leader has changed.
 */
public final class Console {

    /** How often it looks. */
    public static final long LOOK_MILLIS = 1_000;

    private static final int WATCHERS_MAX = 64;

    /** Looks for which an unread status may be kept; it also holds a few things that gossip does not show. */
    private static final int UNREAD_LOOKS_MAX = 30;

    private static final ObjectMapper JSON =
            JsonMapper.builderWithJackson2Defaults().build();

    private final Supplier<StatusResponse> status;
    private final Supplier<List<MemberView>> members;
    private final ConsoleDrain drain;
    private final ConsoleApi api;
    private final TimeSource time;
    private final Samples samples = new Samples();
    private final Happenings happenings = new Happenings();
    private final Set<Consumer<String>> watchers = ConcurrentHashMap.newKeySet();
    private final AtomicInteger watching = new AtomicInteger();
    private volatile Supplier<String> text = () -> "{}";
    private volatile boolean read;

    // Owned by the thread that looks.
    private StatusResponse present = StatusResponse.getDefaultInstance();
    private List<MemberVersion> versions = List.of();
    private int looksLeft;

    private record MemberVersion(
            String node, long incarnation, MemberState state, boolean draining, String disk, List<ShardLed> leads) {

        static MemberVersion of(MemberView member) {
            MemberRecord facts = member.record();
            return new MemberVersion(
                    facts.getNode(),
                    facts.getIncarnation(),
                    member.state(),
                    facts.getDraining(),
                    facts.getDisk(),
                    facts.getShardsLedList());
        }
    }

    /**
     * A console that has seen nothing yet.
     *
     * @param status the cluster as this node knows it, with every shard
     * @param members what gossip knows of each node
     * @param drain drains nodes
     * @param api serves the channel and group pages
     */
    public Console(
            Supplier<StatusResponse> status,
            Supplier<List<MemberView>> members,
            ConsoleDrain drain,
            ConsoleApi api,
            TimeSource time) {
        this.status = status;
        this.members = members;
        this.drain = drain;
        this.api = api;
        this.time = time;
    }

    /** Looks; called every {@link #LOOK_MILLIS} by one thread. */
    public void look() {
        long now = time.wallMillis();

        List<MemberView> known = members.get();
        if (isStatusDue(known)) {
            present = status.get();
            happenings.look(now, present);
        }
        NodeFigures figures = new NodeFigures(present, known);
        samples.add(figures.cluster());
        Document document = new Document(present, known, figures);
        var lines = samples.lines();
        List<Happenings.Happening> events = happenings.newestFirst();
        Supplier<String> written =
                Suppliers.memoize(() -> JSON.writeValueAsString(document.write(now, lines.get(), events)));
        text = written;
        watchers.forEach(watcher -> watcher.accept(written.get()));
    }

    private boolean isStatusDue(List<MemberView> known) {
        List<MemberVersion> before = versions;
        versions = known.stream().map(MemberVersion::of).toList();
        boolean due = read || !watchers.isEmpty() || looksLeft == 0 || !versions.equals(before);
        read = false;
        looksLeft = due ? UNREAD_LOOKS_MAX : looksLeft - 1;
        return due;
    }

    /** The requests of the channel and group pages. */
    public ConsoleApi api() {
        return api;
    }

    /** Drains nodes. */
    public ConsoleDrain drain() {
        return drain;
    }

    /** The state as of the last look: a JSON object. */
    public String text() {
        read = true;
        return text.get();
    }

    /**
     * Tells the state now and after each look.
     *
     * @param watcher called on any thread; must not block
     * @return false when too many watch already
     */
    public boolean watch(Consumer<String> watcher) {
        if (watching.incrementAndGet() > WATCHERS_MAX) {
            watching.decrementAndGet();
            return false;
        }
        watchers.add(watcher);
        watcher.accept(text());
        return true;
    }

    /** Tells no more. */
    public void unwatch(Consumer<String> watcher) {
        if (watchers.remove(watcher)) {
            watching.decrementAndGet();
        }
    }
}
