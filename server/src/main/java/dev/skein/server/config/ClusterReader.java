package dev.skein.server.config;

import dev.skein.core.ChannelName;
import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.server.config.Timing.Election;
import dev.skein.server.config.Timing.Preset;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Reads the {@code cluster} part. */
final class ClusterReader {
    private ClusterReader() {}

    static ClusterConfig read(Section section) {
        String name = section.get(Options.NAME);
        List<String> seeds = optionalTexts(section, Options.SEEDS);
        List<String> founders = optionalTexts(section, Options.FOUNDERS);
        List<String> regions = optionalTexts(section, Options.REGIONS);
        boolean founds = section.has(Options.NODES) || !founders.isEmpty();
        Timing timing = section.has(Options.TIMING) || founds ? timing(section) : Timing.Preset.AUTO.timing;
        List<Section> nodes = section.sections(Options.NODES);
        List<Section> namespaces = section.has(Options.NAMESPACES) || founds ? namespaces(section) : List.of();
        Function<Section, NamespaceSpec> namespace = each -> NamespaceKeys.read(each, regions);
        ClusterConfig cluster = new ClusterConfig(
                name,
                regions,
                timing,
                nodes.stream().map(ClusterReader::founder).toList(),
                namespaces.stream().map(namespace).toList(),
                seeds,
                founders,
                Optional.empty());
        ClusterChecks checks = new ClusterChecks(cluster);
        checks.checkCounts(section);
        checks.checkFounders(section);
        checks.checkRegions(section);
        checks.checkNodes(nodes);
        checks.checkNamespaces(namespaces);
        return cluster;
    }

    private static List<String> optionalTexts(Section section, Option<String> option) {
        return section.has(option) ? section.texts(option) : List.of();
    }

    private static List<Section> namespaces(Section section) {
        Option<String> list = Options.NAMESPACES;
        section.print(list, "[]");
        return section.has(list)
                ? section.sections(list)
                : section.sectionsOf(list, NamespaceKeys.NAMESPACE, ChannelName.DEFAULT_NAMESPACE);
    }

    /** Reads the key {@code timing}: a preset's name, or a mapping that starts from a preset. */
    private static Timing timing(Section cluster) {
        boolean mapping = cluster.has(Options.TIMING) && !cluster.isText(Options.TIMING);
        Preset named = mapping ? Options.PRESET.fallback : cluster.get(Options.TIMING);
        if (named == Preset.AUTO) {
            return named.timing;
        }
        Section section = mapping ? cluster.section(Options.TIMING) : cluster.defaults(Options.TIMING);
        Timing base = section.get(Options.PRESET, named).timing;
        if (base.measured()) {
            section.refuse(Options.PRESET, "auto", "lan, close, atlantic or global; or timing: auto without values");
        }
        // The values below say all that the preset does.
        section.effective().clear();
        return new Timing(
                new Election(
                        section.get(Options.ZONE_TIMEOUT, base.zone().timeout()),
                        section.get(Options.ZONE_SPREAD, base.zone().spread())),
                new Election(
                        section.get(Options.REGION_TIMEOUT, base.region().timeout()),
                        section.get(Options.REGION_SPREAD, base.region().spread())),
                section.get(Options.HEARTBEAT_DIVISOR, (long) base.heartbeatDivisor())
                        .intValue(),
                false);
    }

    private static NodeEntry founder(Section section) {
        String id = section.get(Options.FOUNDER_ID);
        return new NodeEntry(
                id.isEmpty() ? NodeEntry.NO_ID : new NodeId(id),
                section.get(Options.FOUNDER_REGION),
                section.get(Options.FOUNDER_ZONE),
                section.get(Options.FOUNDER_PEER),
                section.get(Options.FOUNDER_CLIENT));
    }
}
