package dev.skein.server.consumer.link;

import com.google.protobuf.MessageLite;
import dev.skein.server.runtime.loop.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Collects items from any thread, and sends them from a loop in order and in few frames. Thread-safe. */
final class FrameBuffer<T extends MessageLite> {
    /** A frame is at most this large, unless it has only one item. */
    static final int FRAME_BYTES_MAX = 1 << 20;

    private final Loop loop;
    private final Consumer<List<T>> sender;
    private List<T> waiting = new ArrayList<>();

    FrameBuffer(Loop loop, Consumer<List<T>> sender) {
        this.loop = loop;
        this.sender = sender;
    }

    synchronized void add(T item) {
        waiting.add(item);
        if (waiting.size() == 1) {
            loop.execute(() -> split(take(), sender));
        }
    }

    /** Passes items on in runs of at most {@link #FRAME_BYTES_MAX}. */
    static <T extends MessageLite> void split(List<T> items, Consumer<List<T>> sender) {
        int first = 0;
        int bytes = 0;
        for (int i = 0; i < items.size(); i++) {
            int size = items.get(i).getSerializedSize();
            if (i > first && bytes + size > FRAME_BYTES_MAX) {
                sender.accept(items.subList(first, i));
                first = i;
                bytes = 0;
            }
            bytes += size;
        }
        if (first < items.size()) {
            sender.accept(items.subList(first, items.size()));
        }
    }

    private synchronized List<T> take() {
        List<T> taken = waiting;
        waiting = new ArrayList<>();
        return taken;
    }
}
