package dev.skein.replication.control;

import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.text.Printable;
import dev.skein.proto.admin.v1.RequiredHook;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ChangeHooks;
import dev.skein.proto.replication.v1.ControlState;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** Applies changes to the hooks that the cluster requires. Repeating a command changes nothing. Stateless. */
final class RequiredHooks {

    /** As many as one node can have. Reached: the report is refused, and the node logs it. */
    static final int PATTERNS_MAX = 1_024;

    private static final Set<String> EVENTS = Set.of("publish", "subscribe");

    private RequiredHooks() {}

    static void change(ControlState.Builder next, ChangeHooks change) throws ControlMachine.Refusal {
        if (FeatureGate.level(next) < FeatureLevel.SAFE_DEFAULTS) {
            throw ControlMachine.refuse(
                    Reason.REASON_FEATURE_LEVEL_TOO_LOW,
                    Checks.text("feature level of the cluster", FeatureGate.level(next), "9 for required hooks"));
        }
        NavigableSet<RequiredHook> hooks =
                new TreeSet<>(Comparator.comparing(RequiredHook::getEvent).thenComparing(RequiredHook::getChannels));
        hooks.addAll(next.getHooksList());
        hooks.addAll(change.getAddedList());
        change.getRemovedList().forEach(hooks::remove);
        try {
            change.getAddedList().forEach(RequiredHooks::check);
            Checks.check(hooks.size() <= PATTERNS_MAX, "required hooks", hooks.size(), "at most " + PATTERNS_MAX);
        } catch (IllegalArgumentException invalid) {
            throw ControlMachine.refuse(Reason.REASON_INVALID_ARGUMENT, String.valueOf(invalid.getMessage()));
        }
        next.clearHooks().addAllHooks(hooks);
    }

    private static void check(RequiredHook hook) {
        Checks.check(
                EVENTS.contains(hook.getEvent()), "event", Printable.excerpt(hook.getEvent()), "publish or subscribe");
        ChannelPattern.parse(hook.getChannels());
    }
}
