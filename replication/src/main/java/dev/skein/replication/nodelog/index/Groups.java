package dev.skein.replication.nodelog.index;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.segment.Frame;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * All groups of the log by number, and the replay of frames into them. Numbers are never used twice. Changed by the writer thread
 * (and recovery before it) only; the monitor makes reads elsewhere safe.
 */
public final class Groups {

    private final Segments segments;
    private final Map<Integer, GroupIndex> byNumber = new TreeMap<>();

    /** Asked with each request of a leader, so without the monitor. */
    private final Map<String, GroupIndex> byName = new ConcurrentHashMap<>();

    private int nextNumber = 1;

    private final IndexStore store;

    /** Dropped groups whose pages the log index still has. */
    private final List<GroupIndex> dropped = new ArrayList<>();

    /** Groups whose positions all stay on the heap. */
    public Groups(Segments segments) {
        this(segments, IndexStore.none());
    }

    Groups(Segments segments, IndexStore store) {
        this.store = store;
        this.segments = segments;
    }

    public synchronized List<GroupIndex> all() {
        return new ArrayList<>(byNumber.values());
    }

    public Optional<GroupIndex> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    public synchronized Optional<GroupIndex> find(int number) {
        return Optional.ofNullable(byNumber.get(number));
    }

    /** Whether the frame at a position is the live record of this group and index. */
    public boolean isAt(int group, long index, long position) {
        return index > 0
                && find(group).map(found -> found.position(index) == position).orElse(false);
    }

    int size() {
        return byName.size();
    }

    public synchronized int nextNumber() {
        return nextNumber;
    }

    public synchronized GroupIndex add(int number, String name) {
        if (number != nextNumber || find(name).isPresent()) {
            throw new IllegalStateException("group " + number + " named " + name + " does not come next");
        }
        nextNumber = number + 1;
        GroupIndex group = new GroupIndex(number, name, segments, store);
        put(group);
        return group;
    }

    public synchronized void drop(int number) {
        GroupIndex group = require(number);
        byName.remove(group.name());
        group.forget();
        dropped.add(group);
        byNumber.remove(number);
    }

    public synchronized GroupIndex require(int number) {
        GroupIndex group = byNumber.get(number);
        if (group == null) {
            throw new IllegalStateException("group " + number + " is not known");
        }
        return group;
    }

    /** State of all groups as a checkpoint holds it; equal states give equal bytes. */
    public synchronized byte[] checkpoint() {
        int bytes = 8 + all().stream().mapToInt(GroupIndex::encodedBytes).sum();
        ByteBuffer target = ByteBuffer.allocate(bytes).putInt(nextNumber).putInt(byNumber.size());
        byNumber.values().forEach(group -> group.encode(target));
        return target.array();
    }

    /** Takes the state over from the checkpoint of the oldest segment, or of one that follows a {@code SegmentStub}. */
    public synchronized void restore(ByteBuffer checkpoint) {
        ByteBuffer source = checkpoint.duplicate();
        Groups later = new Groups(segments, store);
        try {
            later.decode(source);
        } catch (BufferUnderflowException early) {
            throw new IllegalStateException("a checkpoint that ends early", early);
        }
        if (source.hasRemaining()) {
            throw new IllegalStateException("a checkpoint with " + source.remaining() + " bytes too many");
        }
        nextNumber = later.nextNumber;
        all().stream().filter(group -> later.find(group.number()).isEmpty()).forEach(group -> drop(group.number()));
        for (GroupIndex group : later.all()) {
            find(group.number()).ifPresentOrElse(known -> known.skipTo(group), () -> put(group));
        }
    }

    private void decode(ByteBuffer source) {
        nextNumber = source.getInt();
        for (int left = source.getInt(); left > 0; left--) {
            restoreGroup(source);
        }
    }

    private void restoreGroup(ByteBuffer source) {
        GroupIndex group = GroupIndex.decode(source, segments, store);
        boolean known = group.number() < 1 || group.number() >= nextNumber || byNumber.containsKey(group.number());
        if (known || find(group.name()).isPresent()) {
            throw new IllegalStateException("a checkpoint with group " + group.number() + " named " + group.name());
        }
        put(group);
    }

    /** Adds the changed pages to a save of the log index. Returns the checkpoint and each group's configurations. */
    synchronized byte[] save(IndexStore.Batch batch) {
        dropped.forEach(group -> group.save(batch));
        ByteArrayDataOutput state = ByteStreams.newDataOutput();
        state.write(checkpoint());
        for (GroupIndex group : byNumber.values()) {
            group.save(batch);
            List<Long> configurations = group.configurations();
            state.writeInt(configurations.size());
            configurations.forEach(state::writeLong);
        }
        return state.toByteArray();
    }

    synchronized void saved() {
        dropped.forEach(GroupIndex::saved);
        dropped.clear();
        byNumber.values().forEach(GroupIndex::saved);
    }

    /** Takes over what {@link #save} returned. */
    synchronized void load(ByteBuffer state) {
        decode(state);
        for (GroupIndex group : byNumber.values()) {
            List<Long> configurations = new ArrayList<>();
            for (int left = state.getInt(); left > 0; left--) {
                configurations.add(state.getLong());
            }
            group.loaded(configurations);
        }
    }

    private void put(GroupIndex group) {
        byNumber.put(group.number(), group);
        byName.put(group.name(), group);
    }

    /** Does what a frame says, exactly as when it was written. */
    public void replay(Frame frame, long position) {
        int bytes = frame.paddedBytes();
        switch (frame.type()) {
            case GROUP -> add(frame.group(), text(frame.payload()));
            case DROP_GROUP -> drop(frame.group());
            case ENTRY -> require(frame.group()).append(frame.kind(), frame.index(), frame.term(), position, bytes);
            case TRUNCATE_SUFFIX -> require(frame.group()).cutAbove(frame.index());
            case TRUNCATE_PREFIX -> require(frame.group()).cutBelow(frame.index());
            case RESET -> require(frame.group()).reset(frame.index(), frame.term());
            case RETAIN -> require(frame.group()).retain(frame.index());
            case RELOCATED -> {
                if (frame.kind() == LogRecord.Kind.GAP) {
                    require(frame.group()).letGo(frame.term(), frame.index(), position, bytes);
                } else {
                    require(frame.group()).relocated(frame.kind(), frame.index(), position, bytes);
                }
            }
            case BACKFILL -> require(frame.group()).backfill(frame.kind(), frame.index(), position, bytes);
            case FREED -> throw new IllegalStateException("a stub inside a segment");
            case CHECKPOINT, NONE -> throw new IllegalStateException("a checkpoint that does not begin its segment");
        }
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
