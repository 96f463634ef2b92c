package dev.skein.server.consumer.letters;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.LetterRoute;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.consumer.LetterFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Refuses a change of residency that would let dead letters be stored outside the regions of their source. */
public record ResidencyGuard(LetterSurvey survey) {

    /** Fails with UNSAFE_CHANGE, or with NO_LEADER while a shard that the survey needs has no leader. */
    public CompletableFuture<Void> check(AlterNamespaceRequest change) {
        if (!change.hasResidency() || !survey.isNeeded()) {
            return CompletableFuture.completedFuture(null);
        }
        ControlState state = survey.replication().control();
        return survey.settle(change.getName()).thenAccept(found -> {
            for (ConsumerGroup group : state.getGroupsList()) {
                String channel = group.getSpec().getDeadLetterChannel();
                if (!channel.isEmpty()) {
                    String advice = "give group " + group.getSpec().getName() + " another dead-letter channel";
                    LetterSources.open(state, group.getNamespace())
                            .ifPresent(source -> check(state, change, source.getSpec(), channel, advice));
                }
            }
            for (LetterRoute route : found.routes()) {
                if (route.getPayloads() > 0) {
                    LetterSources.of(state, route)
                            .ifPresent(source ->
                                    check(state, change, source.getSpec(), route.getChannel(), "purge that channel"));
                }
            }
        });
    }

    private static void check(
            ControlState state, AlterNamespaceRequest change, NamespaceSpec source, String channel, String advice) {
        NamespaceSpec target = LetterSources.open(state, LetterFormat.namespace(channel))
                .map(Namespace::getSpec)
                .orElse(null);
        if (target != null
                && LetterSources.allows(source, target)
                && !LetterSources.allows(after(change, source), after(change, target))) {
            List<String> regions = change.getResidency().getRegionsList();
            String expected = "regions that keep the dead letters in " + channel + " within those of namespace "
                    + source.getName();
            throw new ReplicationException(
                    Reason.REASON_UNSAFE_CHANGE,
                    Checks.text("regions", regions.isEmpty() ? "all" : String.join(",", regions), expected)
                            + "; alter the other namespace first, or " + advice);
        }
    }

    private static NamespaceSpec after(AlterNamespaceRequest change, NamespaceSpec spec) {
        return spec.getName().equals(change.getName())
                ? spec.toBuilder()
                        .clearRegions()
                        .addAllRegions(change.getResidency().getRegionsList())
                        .build()
                : spec;
    }
}
