package dev.skein.client.admin;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Policy of a namespace. Zero, empty and DEFAULT let the cluster choose.
 *
 * @param name lower-case letters, digits, '-' and '_', 1 to 64, starting with a letter
 * @param shards fixed at creation, 1 to 1,024; 0: 24
 * @param survivalGoal what its messages must outlive
 * @param homeRegion where its leaders prefer to be; empty: the first region of the configuration
 * @param voters 3 or 5; 0: as the nodes allow
 * @param fsync when an acknowledged message is on disk
 * @param retention how long messages are kept
 * @param dedupWindow how long a message id is remembered; zero: 10 minutes
 * @param messageBytesMax largest message; 0: 262,144
 * @param presence who is in its channels
 * @param edge what clients of the edge may do
 * @param payload what every publisher must send
 * @param regions data residency: the only regions that may store it; empty: all
 * @param autoHome whether each shard's leader follows its publishers, starting in the home region
 * @param changes whether messages can be edited, appended to, reacted to and marked as read
 * @param rooms limits for users, and how rooms keep their state
 * @param quota what its clients may use together
 */
public record NamespaceSpec(
        String name,
        int shards,
        SurvivalGoal survivalGoal,
        String homeRegion,
        int voters,
        FsyncMode fsync,
        Retention retention,
        Duration dedupWindow,
        long messageBytesMax,
        Presence presence,
        EdgeOptions edge,
        PayloadFormat payload,
        List<String> regions,
        boolean autoHome,
        boolean changes,
        RoomOptions rooms,
        NamespaceQuota quota) {

    public NamespaceSpec {
        regions = List.copyOf(regions);
    }

    /** A namespace with the cluster's defaults. */
    public static NamespaceSpec named(String name) {
        return builder(name).build();
    }

    /** A builder that starts with the cluster's defaults. */
    public static Builder builder(String name) {
        return new Builder(name);
    }

    /** A builder that starts with these values. */
    public Builder toBuilder() {
        Builder copy = new Builder(name);
        copy.shards = shards;
        copy.survivalGoal = survivalGoal;
        copy.homeRegion = homeRegion;
        copy.voters = voters;
        copy.fsync = fsync;
        copy.retention = retention;
        copy.dedupWindow = dedupWindow;
        copy.messageBytesMax = messageBytesMax;
        copy.presence = presence;
        copy.edge = edge;
        copy.payload = payload;
        copy.regions = regions;
        copy.autoHome = autoHome;
        copy.changes = changes ? Optional.of(true) : Optional.empty();
        copy.rooms = rooms;
        copy.quota = quota;
        return copy;
    }

    /** With this many shards. */
    public NamespaceSpec withShards(int shards) {
        return toBuilder().shards(shards).build();
    }

    /** With this goal. */
    public NamespaceSpec withSurvivalGoal(SurvivalGoal goal) {
        return toBuilder().survivalGoal(goal).build();
    }

    /** With this home region. */
    public NamespaceSpec withHomeRegion(String region) {
        return toBuilder().homeRegion(region).build();
    }

    /** With this retention. */
    public NamespaceSpec withRetention(Retention retention) {
        return toBuilder().retention(retention).build();
    }

    /** With this presence. */
    public NamespaceSpec withPresence(Presence presence) {
        return toBuilder().presence(presence).build();
    }

    /** With these options for clients of the edge. */
    public NamespaceSpec withEdge(EdgeOptions edge) {
        return toBuilder().edge(edge).build();
    }

    /** With this payload format for every publisher. */
    public NamespaceSpec withPayload(PayloadFormat payload) {
        return toBuilder().payload(payload).build();
    }

    /** Stored in these regions only; empty: in all. */
    public NamespaceSpec withRegions(List<String> regions) {
        return toBuilder().regions(regions).build();
    }

    /** With leaders that follow the publishers, or not. */
    public NamespaceSpec withAutoHome(boolean autoHome) {
        return toBuilder().autoHome(autoHome).build();
    }

    /** With edits, appends, reactions and read markers. */
    public NamespaceSpec withChanges() {
        return toBuilder().changes(true).build();
    }

    /** A copy whose channels are rooms with participants. That includes {@link #withChanges}. */
    public NamespaceSpec withParticipants() {
        return withChanges().toBuilder().rooms(rooms.withParticipants(true)).build();
    }

    /** Sets options by name. Not thread-safe. */
    public static final class Builder {
        private final String name;
        private int shards;
        private SurvivalGoal survivalGoal = SurvivalGoal.DEFAULT;
        private String homeRegion = "";
        private int voters;
        private FsyncMode fsync = FsyncMode.DEFAULT;
        private Retention retention = Retention.unlimited();
        private Duration dedupWindow = Duration.ZERO;
        private long messageBytesMax;
        private Presence presence = Presence.off();
        private EdgeOptions edge = EdgeOptions.defaults();
        private PayloadFormat payload = PayloadFormat.DEFAULT;
        private List<String> regions = List.of();
        private boolean autoHome;
        private Optional<Boolean> changes = Optional.empty();
        private RoomOptions rooms = RoomOptions.none();
        private Optional<Preset> preset = Optional.empty();

        private NamespaceQuota quota = NamespaceQuota.none();

        private Builder(String name) {
            this.name = name;
        }

        /** The number of shards, 1 to 1,024. It cannot be changed later. */
        public Builder shards(int shards) {
            this.shards = shards;
            return this;
        }

        /** What its messages must outlive. */
        public Builder survivalGoal(SurvivalGoal survivalGoal) {
            this.survivalGoal = survivalGoal;
            return this;
        }

        /** Where its leaders prefer to be. */
        public Builder homeRegion(String homeRegion) {
            this.homeRegion = homeRegion;
            return this;
        }

        /** The voters of each shard, 3 or 5. */
        public Builder voters(int voters) {
            this.voters = voters;
            return this;
        }

        /** When an acknowledged message is on disk. */
        public Builder fsync(FsyncMode fsync) {
            this.fsync = fsync;
            return this;
        }

        /** How long messages are kept. */
        public Builder retention(Retention retention) {
            this.retention = retention;
            return this;
        }

        /** How long a message id is remembered. */
        public Builder dedupWindow(Duration dedupWindow) {
            this.dedupWindow = dedupWindow;
            return this;
        }

        /** The size of the largest message. */
        public Builder messageBytesMax(long messageBytesMax) {
            this.messageBytesMax = messageBytesMax;
            return this;
        }

        /** Whether and how channels track their members. */
        public Builder presence(Presence presence) {
            this.presence = presence;
            return this;
        }

        /** What gateway clients may do. */
        public Builder edge(EdgeOptions edge) {
            this.edge = edge;
            return this;
        }

        /** What every publisher must send. */
        public Builder payload(PayloadFormat payload) {
            this.payload = payload;
            return this;
        }

        /** The only regions that may store it; empty for all. */
        public Builder regions(List<String> regions) {
            this.regions = regions;
            return this;
        }

        /** Whether each shard's leader follows its publishers. */
        public Builder autoHome(boolean autoHome) {
            this.autoHome = autoHome;
            return this;
        }

        /** Whether messages can be changed. It cannot be switched off later. */
        public Builder changes(boolean changes) {
            this.changes = Optional.of(changes);
            return this;
        }

        /** Sets the named room options and keeps the others. */
        public Builder rooms(RoomOptions rooms) {
            this.rooms = this.rooms.overriddenBy(rooms);
            return this;
        }

        /** Supplies the options that no other call sets, before or after this one. */
        public Builder preset(Preset preset) {
            this.preset = Optional.of(preset);
            return this;
        }

        /** What its clients may use together. */
        public Builder quota(NamespaceQuota quota) {
            this.quota = quota;
            return this;
        }

        /** Returns the options that are set. The cluster validates them. */
        public NamespaceSpec build() {
            return new NamespaceSpec(
                    name,
                    shards,
                    survivalGoal,
                    homeRegion,
                    voters,
                    fsync,
                    retention,
                    dedupWindow,
                    messageBytesMax == 0 ? preset.map(Preset::messageBytesMax).orElse(0L) : messageBytesMax,
                    presence,
                    edge,
                    payload == PayloadFormat.DEFAULT && preset.isPresent() ? PayloadFormat.JSON : payload,
                    regions,
                    autoHome,
                    changes.orElse(preset.isPresent()),
                    preset.map(Preset::rooms).orElse(RoomOptions.none()).overriddenBy(rooms),
                    quota);
        }
    }
}
