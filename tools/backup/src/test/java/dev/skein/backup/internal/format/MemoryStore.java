package dev.skein.backup.internal.format;

import dev.skein.backup.store.ObjectStore;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** An object store in which something can happen before any one request. */
class MemoryStore implements ObjectStore {
    final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
    private final AtomicInteger countdown = new AtomicInteger(-1);
    private volatile Runnable event;

    void before(int request, Runnable action) {
        event = action;
        countdown.set(request);
    }

    /** Returns whether the event has happened, and cancels it otherwise. */
    boolean disarm() {
        return countdown.getAndSet(-1) < 0;
    }

    @Override
    public byte[] read(String key, long offset, int length) throws IOException {
        request();
        byte[] bytes = objects.get(key);
        if (bytes == null) {
            throw new NoSuchFileException(key);
        }
        return Arrays.copyOfRange(
                bytes, (int) Math.min(offset, bytes.length), (int) Math.min(offset + length, bytes.length));
    }

    @Override
    public Optional<String> version(String key) {
        request();
        return Optional.ofNullable(objects.get(key)).map(Arrays::toString);
    }

    @Override
    public void write(String key, byte[] bytes) {
        request();
        objects.put(key, bytes);
    }

    @Override
    public boolean writeIf(String key, byte[] bytes, Optional<String> version) {
        boolean holds = version(key).equals(version);
        if (holds) {
            objects.put(key, bytes);
        }
        return holds;
    }

    @Override
    public Stream<String> list(String prefix) {
        request();
        return List.copyOf(objects.keySet()).stream().filter(key -> key.startsWith(prefix));
    }

    @Override
    public void delete(String key) {
        request();
        objects.remove(key);
    }

    private void request() {
        if (countdown.getAndDecrement() == 0) {
            event.run();
        }
    }
}
