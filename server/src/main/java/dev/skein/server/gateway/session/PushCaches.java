package dev.skein.server.gateway.session;

import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.MemberPushes;
import dev.skein.server.gateway.protocol.Pushes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Encodes each push once per codec, for all sessions of a node. Thread-safe. */
final class PushCaches {
    private final Map<Codec, Pushes> pushes = new ConcurrentHashMap<>();

    private final Map<Codec, MemberPushes> memberPushes = new ConcurrentHashMap<>();

    Pushes messages(Codec codec) {
        return pushes.computeIfAbsent(codec, Pushes::new);
    }

    MemberPushes members(Codec codec) {
        return memberPushes.computeIfAbsent(codec, MemberPushes::new);
    }
}
