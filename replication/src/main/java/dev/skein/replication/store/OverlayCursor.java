package dev.skein.replication.store;

import com.google.common.collect.Iterators;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Walks gathered and stored rows together. A gathered row hides the stored one, and a cached head hides both. */
final class OverlayCursor implements Cursor {

    private final Iterator<Map.Entry<byte[], GatheredRows.Change>> gathered;
    private final Cursor stored;
    private final int direction;
    private final Function<byte[], byte @Nullable []> cachedHead;
    private final Runnable onClose;
    private Map.@Nullable Entry<byte[], GatheredRows.Change> change;
    private byte[] key = {};
    private byte @Nullable [] gatheredValue;

    /** The key at which the stored cursor stands; null at its end. */
    private byte @Nullable [] storedKey;

    private boolean storedUsed = true;

    OverlayCursor(
            Iterator<Map.Entry<byte[], GatheredRows.Change>> gathered,
            Cursor stored,
            boolean descending,
            Function<byte[], byte @Nullable []> cachedHead,
            Runnable onClose) {
        this.gathered = gathered;
        this.change = Iterators.getNext(gathered, null);
        this.stored = stored;
        this.direction = descending ? -1 : 1;
        this.cachedHead = cachedHead;
        this.onClose = onClose;
    }

    @Override
    public boolean next() {
        gatheredValue = null;
        while (gatheredValue == null) {
            if (storedUsed) {
                storedKey = stored.next() ? stored.key() : null;
                storedUsed = false;
            }
            if (storedKey != null) {
                int order = change != null ? direction * Arrays.compareUnsigned(storedKey, change.getKey()) : -1;
                storedUsed = order <= 0;
                if (order < 0) {
                    key = storedKey;
                    return true;
                }
            }
            if (change == null) {
                return false;
            }
            key = change.getKey();
            gatheredValue = change.getValue().value;
            change = Iterators.getNext(gathered, null);
        }
        return true;
    }

    @Override
    public byte[] key() {
        return key;
    }

    @Override
    public byte[] value() {
        byte[] head = cachedHead.apply(key);
        if (head != null) {
            return head;
        }
        return gatheredValue != null ? gatheredValue : stored.value();
    }

    @Override
    public void close() {
        stored.close();
        onClose.run();
    }
}
