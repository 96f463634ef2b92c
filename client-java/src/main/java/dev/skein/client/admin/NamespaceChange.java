package dev.skein.client.admin;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Changes to a namespace; what is empty stays.
 *
 * @param name the namespace
 * @param survivalGoal new goal
 * @param homeRegion new home region, or {@code auto} for leaders that follow the publishers
 * @param fsync new fsync mode
 * @param retention new retention, as a whole
 * @param dedupWindow new window of message ids
 * @param messageBytesMax new largest message
 * @param presence new presence, as a whole
 * @param edge what changes of what clients of the edge may do
 * @param payload new payload format for later publishes
 * @param regions the only regions that may store it from now on; an empty list: all
 * @param retentionChange single retention settings, instead of {@code retention}
 * @param presenceChange single presence settings, instead of {@code presence}
 */
public record NamespaceChange(
        String name,
        Optional<SurvivalGoal> survivalGoal,
        Optional<String> homeRegion,
        Optional<FsyncMode> fsync,
        Optional<Retention> retention,
        Optional<Duration> dedupWindow,
        OptionalLong messageBytesMax,
        Optional<Presence> presence,
        EdgeOptions edge,
        PayloadFormat payload,
        Optional<List<String>> regions,
        RetentionChange retentionChange,
        PresenceChange presenceChange) {

    public NamespaceChange {
        regions = regions.map(List::copyOf);
    }

    /** Without changes of single retention or presence settings. */
    public NamespaceChange(
            String name,
            Optional<SurvivalGoal> survivalGoal,
            Optional<String> homeRegion,
            Optional<FsyncMode> fsync,
            Optional<Retention> retention,
            Optional<Duration> dedupWindow,
            OptionalLong messageBytesMax,
            Optional<Presence> presence,
            EdgeOptions edge,
            PayloadFormat payload,
            Optional<List<String>> regions) {
        this(
                name,
                survivalGoal,
                homeRegion,
                fsync,
                retention,
                dedupWindow,
                messageBytesMax,
                presence,
                edge,
                payload,
                regions,
                RetentionChange.none(),
                PresenceChange.none());
    }

    /** Without a change of regions. */
    public NamespaceChange(
            String name,
            Optional<SurvivalGoal> survivalGoal,
            Optional<String> homeRegion,
            Optional<FsyncMode> fsync,
            Optional<Retention> retention,
            Optional<Duration> dedupWindow,
            OptionalLong messageBytesMax,
            Optional<Presence> presence,
            EdgeOptions edge,
            PayloadFormat payload) {
        this(
                name,
                survivalGoal,
                homeRegion,
                fsync,
                retention,
                dedupWindow,
                messageBytesMax,
                presence,
                edge,
                payload,
                Optional.empty());
    }

    /** With the payload format {@link PayloadFormat#DEFAULT}. */
    public NamespaceChange(
            String name,
            Optional<SurvivalGoal> survivalGoal,
            Optional<String> homeRegion,
            Optional<FsyncMode> fsync,
            Optional<Retention> retention,
            Optional<Duration> dedupWindow,
            OptionalLong messageBytesMax,
            Optional<Presence> presence,
            EdgeOptions edge) {
        this(
                name,
                survivalGoal,
                homeRegion,
                fsync,
                retention,
                dedupWindow,
                messageBytesMax,
                presence,
                edge,
                PayloadFormat.DEFAULT);
    }

    /** No change yet. */
    public static NamespaceChange of(String name) {
        return new NamespaceChange(
                name,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                Optional.empty(),
                EdgeOptions.defaults());
    }

    /** To this home region. */
    public NamespaceChange withHomeRegion(String region) {
        return new NamespaceChange(
                name,
                survivalGoal,
                Optional.of(region),
                fsync,
                retention,
                dedupWindow,
                messageBytesMax,
                presence,
                edge,
                payload,
                regions,
                retentionChange,
                presenceChange);
    }

    /** To this goal. */
    public NamespaceChange withSurvivalGoal(SurvivalGoal goal) {
        return new NamespaceChange(
                name,
                Optional.of(goal),
                homeRegion,
                fsync,
                retention,
                dedupWindow,
                messageBytesMax,
                presence,
                edge,
                payload,
                regions,
                retentionChange,
                presenceChange);
    }

    /** Changes the named retention settings and keeps the others. Needs feature level 7. */
    public NamespaceChange withRetentionChange(RetentionChange change) {
        return new NamespaceChange(
                name,
                survivalGoal,
                homeRegion,
                fsync,
                retention,
                dedupWindow,
                messageBytesMax,
                presence,
                edge,
                payload,
                regions,
                change,
                presenceChange);
    }

    /** Changes the named presence settings and keeps the others. Needs feature level 7. */
    public NamespaceChange withPresenceChange(PresenceChange change) {
        return new NamespaceChange(
                name,
                survivalGoal,
                homeRegion,
                fsync,
                retention,
                dedupWindow,
                messageBytesMax,
                presence,
                edge,
                payload,
                regions,
                retentionChange,
                change);
    }

    /** Replaces all retention settings. To keep some, use {@link #withRetentionChange}. */
    public NamespaceChange withRetention(Retention retention) {
        return new NamespaceChange(
                name,
                survivalGoal,
                homeRegion,
                fsync,
                Optional.of(retention),
                dedupWindow,
                messageBytesMax,
                presence,
                edge,
                payload,
                regions,
                retentionChange,
                presenceChange);
    }

    /** Replaces all presence settings. To keep some, use {@link #withPresenceChange}. */
    public NamespaceChange withPresence(Presence presence) {
        return new NamespaceChange(
                name,
                survivalGoal,
                homeRegion,
                fsync,
                retention,
                dedupWindow,
                messageBytesMax,
                Optional.of(presence),
                edge,
                payload,
                regions,
                retentionChange,
                presenceChange);
    }

    /** With this changed of what clients of the edge may do. */
    public NamespaceChange withEdge(EdgeOptions edge) {
        return new NamespaceChange(
                name,
                survivalGoal,
                homeRegion,
                fsync,
                retention,
                dedupWindow,
                messageBytesMax,
                presence,
                edge,
                payload,
                regions,
                retentionChange,
                presenceChange);
    }

    /** With this payload format for every publisher. */
    public NamespaceChange withPayload(PayloadFormat payload) {
        return new NamespaceChange(
                name,
                survivalGoal,
                homeRegion,
                fsync,
                retention,
                dedupWindow,
                messageBytesMax,
                presence,
                edge,
                payload,
                regions,
                retentionChange,
                presenceChange);
    }

    /** To these regions only; empty: to all. Replicas elsewhere move and are then deleted. Needs feature level 5. */
    public NamespaceChange withRegions(List<String> regions) {
        return new NamespaceChange(
                name,
                survivalGoal,
                homeRegion,
                fsync,
                retention,
                dedupWindow,
                messageBytesMax,
                presence,
                edge,
                payload,
                Optional.of(regions),
                retentionChange,
                presenceChange);
    }

    /** To leaders that follow the publishers. {@link #withHomeRegion} ends that. Needs feature level 5. */
    public NamespaceChange withAutoHome() {
        return withHomeRegion("auto");
    }
}
