package dev.skein.server.gateway.session;

import dev.skein.server.gateway.protocol.EdgeLimits;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The memory of each user's commands that wait for a time slice, over all their sessions. Thread-safe. */
final class CommandBacklogs {

    private final Map<Long, Long> bytesByShare = new ConcurrentHashMap<>();

    /** Adds bytes, or returns them if they are negative. False if the user has then grown beyond the limit. */
    boolean add(long share, long bytes) {
        if (bytes == 0) {
            return true;
        }
        Long total = bytesByShare.merge(share, bytes, (held, more) -> held + more == 0 ? null : held + more);
        return bytes < 0 || total == null || total <= EdgeLimits.USER_BACKLOG_BYTES_MAX;
    }
}
