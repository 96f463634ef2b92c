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
 * @param enableChanges lets later messages be changed, permanently
 * @param rooms the room options that change
 * @param preset a preset to adopt; the namespace keeps its stricter values
 * @param quota what its clients may use together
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
        PresenceChange presenceChange,
        boolean enableChanges,
        RoomOptions rooms,
        Optional<Preset> preset,
        NamespaceQuota quota) {

    public NamespaceChange {
        regions = regions.map(List::copyOf);
    }

    /** No change yet. */
    public static NamespaceChange of(String name) {
        return builder(name).build();
    }

    /** A builder that starts with no change. */
    public static Builder builder(String name) {
        return new Builder(name);
    }

    /** A builder that starts with these values. */
    public Builder toBuilder() {
        Builder copy = new Builder(name);
        copy.survivalGoal = survivalGoal;
        copy.homeRegion = homeRegion;
        copy.fsync = fsync;
        copy.retention = retention;
        copy.dedupWindow = dedupWindow;
        copy.messageBytesMax = messageBytesMax;
        copy.presence = presence;
        copy.edge = edge;
        copy.payload = payload;
        copy.regions = regions;
        copy.retentionChange = retentionChange;
        copy.presenceChange = presenceChange;
        copy.enableChanges = enableChanges;
        copy.rooms = rooms;
        copy.preset = preset;
        copy.quota = quota;
        return copy;
    }

    /** To this home region. */
    public NamespaceChange withHomeRegion(String region) {
        return toBuilder().homeRegion(region).build();
    }

    /** To this goal. */
    public NamespaceChange withSurvivalGoal(SurvivalGoal goal) {
        return toBuilder().survivalGoal(goal).build();
    }

    /** Changes the named retention settings and keeps the others. */
    public NamespaceChange withRetentionChange(RetentionChange change) {
        return toBuilder().retentionChange(change).build();
    }

    /** Changes the named presence settings and keeps the others. */
    public NamespaceChange withPresenceChange(PresenceChange change) {
        return toBuilder().presenceChange(change).build();
    }

    /** Replaces all retention settings. To keep some, use {@link #withRetentionChange}. */
    public NamespaceChange withRetention(Retention retention) {
        return toBuilder().retention(retention).build();
    }

    /** Replaces all presence settings. To keep some, use {@link #withPresenceChange}. */
    public NamespaceChange withPresence(Presence presence) {
        return toBuilder().presence(presence).build();
    }

    /** With this changed of what clients of the edge may do. */
    public NamespaceChange withEdge(EdgeOptions edge) {
        return toBuilder().edge(edge).build();
    }

    /** With this payload format for every publisher. */
    public NamespaceChange withPayload(PayloadFormat payload) {
        return toBuilder().payload(payload).build();
    }

    /** To these regions only; empty: to all. Replicas elsewhere move and are then deleted. */
    public NamespaceChange withRegions(List<String> regions) {
        return toBuilder().regions(regions).build();
    }

    /** To leaders that follow the publishers. {@link #withHomeRegion} ends that. */
    public NamespaceChange withAutoHome() {
        return withHomeRegion("auto");
    }

    /** Sets options by name. Not thread-safe. */
    public static final class Builder {
        private final String name;
        private Optional<SurvivalGoal> survivalGoal = Optional.empty();
        private Optional<String> homeRegion = Optional.empty();
        private Optional<FsyncMode> fsync = Optional.empty();
        private Optional<Retention> retention = Optional.empty();
        private Optional<Duration> dedupWindow = Optional.empty();
        private OptionalLong messageBytesMax = OptionalLong.empty();
        private Optional<Presence> presence = Optional.empty();
        private EdgeOptions edge = EdgeOptions.defaults();
        private PayloadFormat payload = PayloadFormat.DEFAULT;
        private Optional<List<String>> regions = Optional.empty();
        private RetentionChange retentionChange = RetentionChange.none();
        private PresenceChange presenceChange = PresenceChange.none();
        private boolean enableChanges;
        private RoomOptions rooms = RoomOptions.none();
        private Optional<Preset> preset = Optional.empty();

        private NamespaceQuota quota = NamespaceQuota.none();

        private Builder(String name) {
            this.name = name;
        }

        /** What its messages must outlive. */
        public Builder survivalGoal(SurvivalGoal survivalGoal) {
            this.survivalGoal = Optional.of(survivalGoal);
            return this;
        }

        /** Where its leaders prefer to be, or {@code auto} for leaders that follow the publishers. */
        public Builder homeRegion(String homeRegion) {
            this.homeRegion = Optional.of(homeRegion);
            return this;
        }

        /** When an acknowledged message is on disk. */
        public Builder fsync(FsyncMode fsync) {
            this.fsync = Optional.of(fsync);
            return this;
        }

        /** Replaces all retention settings. */
        public Builder retention(Retention retention) {
            this.retention = Optional.of(retention);
            return this;
        }

        /** How long a message id is remembered. */
        public Builder dedupWindow(Duration dedupWindow) {
            this.dedupWindow = Optional.of(dedupWindow);
            return this;
        }

        /** The size of the largest message. */
        public Builder messageBytesMax(long messageBytesMax) {
            this.messageBytesMax = OptionalLong.of(messageBytesMax);
            return this;
        }

        /** Replaces all presence settings. */
        public Builder presence(Presence presence) {
            this.presence = Optional.of(presence);
            return this;
        }

        /** Changes the named gateway options and keeps the others. */
        public Builder edge(EdgeOptions edge) {
            this.edge = edge;
            return this;
        }

        /** What every publisher must send from now on. */
        public Builder payload(PayloadFormat payload) {
            this.payload = payload;
            return this;
        }

        /** Lets later messages be edited, appended to and reacted to, permanently. */
        public Builder enableChanges() {
            this.enableChanges = true;
            return this;
        }

        /** The only regions that may store it; empty for all. */
        public Builder regions(List<String> regions) {
            this.regions = Optional.of(regions);
            return this;
        }

        /** Changes the named retention settings and keeps the others. */
        public Builder retentionChange(RetentionChange retentionChange) {
            this.retentionChange = retentionChange;
            return this;
        }

        /** Changes the named presence settings and keeps the others. */
        public Builder presenceChange(PresenceChange presenceChange) {
            this.presenceChange = presenceChange;
            return this;
        }

        /** Changes the named room options and keeps the others. */
        public Builder rooms(RoomOptions rooms) {
            this.rooms = this.rooms.overriddenBy(rooms);
            return this;
        }

        /**
         * Adopts the preset's values where they are stricter than the namespace's. Options that other calls set take
         * precedence. Needs feature level 9.
         */
        public Builder preset(Preset preset) {
            this.preset = Optional.of(preset);
            return this;
        }

        /** Changes the parts of the quota that are set, and keeps the others. */
        public Builder quota(NamespaceQuota quota) {
            this.quota = quota;
            return this;
        }

        /** Returns the options that are set. The cluster validates them. */
        public NamespaceChange build() {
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
                    presenceChange,
                    enableChanges,
                    rooms,
                    preset,
                    quota);
        }
    }
}
