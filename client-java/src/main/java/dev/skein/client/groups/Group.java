package dev.skein.client.groups;

import java.time.Instant;

/**
 * A consumer group as the cluster stores it.
 *
 * @param spec its settings, with the defaults filled in
 * @param id never used again, not even for a group of the same name
 * @param generation identifies the progress since the creation or the last reset
 * @param start where this generation started
 * @param paused whether deliveries are stopped
 * @param created when the group was created
 * @param started when this generation began
 */
public record Group(
        GroupSpec spec, long id, long generation, GroupStart start, boolean paused, Instant created, Instant started) {
    public String name() {
        return spec.name();
    }
}
