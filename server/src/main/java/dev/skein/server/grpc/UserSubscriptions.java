package dev.skein.server.grpc;

import static dev.skein.proto.admin.v1.Permission.PERMISSION_SUBSCRIBE;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.skein.core.ChannelName;
import dev.skein.proto.client.v1.Demand;
import dev.skein.proto.client.v1.Subscribe;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.access.ChannelHooks;
import dev.skein.server.access.ChannelRights;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.Errors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of a user's stream, from the request to their end. Asks the subscribe hook before one opens, and
 * again when its approval expires. Owned by the stream's loop.
 */
final class UserSubscriptions {
    private final ChannelRights rights;
    private final ChannelHooks.Client hooks;
    private final Consumer<Subscribe> open;
    private final BiConsumer<Integer, ChannelHooks.Denial> deny;
    private final Map<Integer, Tracked> tracked = new HashMap<>();
    private final Multiset<String> channels = HashMultiset.create(1);

    private static final class Tracked {
        final Subscribe.Builder request;
        long expiresMs = Long.MAX_VALUE;
        Runnable cancelHook = () -> {};
        /** Null until it is approved. */
        @Nullable
        Runnable unregister;

        Tracked(Subscribe request) {
            this.request = request.toBuilder();
        }
    }

    UserSubscriptions(
            ChannelRights rights, Loop loop, Consumer<Subscribe> open, BiConsumer<Integer, ChannelHooks.Denial> deny) {
        this.rights = rights;
        this.hooks = rights.askHooks(loop);
        this.open = open;
        this.deny = deny;
        rights.onUnsubscribed(loop, this::unsubscribed);
    }

    /** Includes those that wait for the hook. */
    Set<Integer> ids() {
        return tracked.keySet();
    }

    /** Those to a channel, as the client has written it. */
    int count(String channel) {
        return channels.count(channel);
    }

    /** Takes a request that the user's rights allow. */
    void add(Subscribe request) {
        Tracked subscription = new Tracked(request);
        tracked.put(request.getSubscriptionId(), subscription);
        channels.add(request.getChannel());
        if (rights.needsHook(PERMISSION_SUBSCRIBE, request.getChannel())) {
            ask(subscription);
        } else {
            approved(subscription, Long.MAX_VALUE);
        }
    }

    /** Keeps demand that arrives before the approval. Both numbers are unsigned. */
    void demand(Demand demand) {
        Tracked waiting = tracked.get(demand.getSubscriptionId());
        if (waiting != null) {
            long before = waiting.request.getDemand();
            long sum = before + demand.getMessages();
            waiting.request.setDemand(before < 0 || demand.getMessages() < 0 || sum < 0 ? Long.MAX_VALUE : sum);
        }
    }

    void tick(long wallMillis) {
        for (Tracked subscription : tracked.values()) {
            if (subscription.expiresMs <= wallMillis) {
                ask(subscription);
            }
        }
    }

    void remove(int id) {
        Tracked subscription = tracked.remove(id);
        if (subscription != null) {
            channels.remove(subscription.request.getChannel());
            subscription.cancelHook.run();
            if (subscription.unregister != null) {
                subscription.unregister.run();
            }
        }
    }

    void close() {
        List.copyOf(tracked.keySet()).forEach(this::remove);
        hooks.close();
    }

    private void unsubscribed(ChannelName channel) {
        var error = Errors.of(Reason.REASON_PERMISSION_DENIED, "the backend has ended this subscription");
        for (Tracked subscription : List.copyOf(tracked.values())) {
            if (ChannelName.parse(subscription.request.getChannel()).equals(channel)) {
                deny.accept(subscription.request.getSubscriptionId(), new ChannelHooks.Denial(error, false));
            }
        }
    }

    private void ask(Tracked subscription) {
        subscription.expiresMs = Long.MAX_VALUE;
        subscription.cancelHook = hooks.subscribe(
                subscription.request.getChannel(),
                expiresMs -> approved(subscription, expiresMs),
                denial -> deny.accept(subscription.request.getSubscriptionId(), denial));
    }

    private void approved(Tracked subscription, long expiresMs) {
        subscription.expiresMs = expiresMs;
        if (subscription.unregister == null) {
            subscription.unregister = rights.subscribed(subscription.request.getChannel());
            open.accept(subscription.request.build());
        }
    }
}
