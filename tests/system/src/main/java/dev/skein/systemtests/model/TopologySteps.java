package dev.skein.systemtests.model;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Calls.eventually;
import static dev.skein.systemtests.model.nodes.Calls.retry;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;

import dev.skein.client.admin.Admin;
import dev.skein.systemtests.cluster.ForcedRecovery;
import dev.skein.systemtests.model.nodes.Calls;
import dev.skein.systemtests.model.nodes.Node;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.nodes.Site;
import dev.skein.systemtests.model.readers.Subscribers;
import dev.skein.systemtests.model.reference.Model;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Restarts, replaces and loses nodes. */
final class TopologySteps {

    private final Nodes nodes;
    private final Model model;
    private final MessageSteps messages;
    private final Subscribers subscribers;
    private @Nullable Outage outage;

    /** @param contents what the node had stored when it crashed */
    private record Outage(Node node, Model contents) {}

    TopologySteps(Nodes nodes, Model model, MessageSteps messages, Subscribers subscribers) {
        this.nodes = nodes;
        this.model = model;
        this.messages = messages;
        this.subscribers = subscribers;
    }

    void restart(Operation.Restart step) {
        List<Node> victims = step.sites().stream().map(nodes::at).toList();
        for (Node node : victims) {
            if (step.afterSnapshot() && node.site() != Site.GATEWAY) {
                Calls.change(() -> node.client().admin().snapshot());
            }
        }
        nodes.crash(victims);
        nodes.start(victims);
    }

    void replace(Site site) throws IOException {
        nodes.awaitSettled();
        Node old = nodes.at(site);
        nodes.join(site);
        eventually(() -> {
            Admin.RemovalProgress progress = await(nodes.operator().admin().removeNode(old.id()));
            expect(progress.removed(), "removal of " + old.id(), progress, "complete");
        });
        nodes.crash(List.of(old));
    }

    void beginOutage(Site site) {
        nodes.awaitSettled();
        catchUp(nodes.at(site));
        outage = new Outage(nodes.at(site), model.snapshot());
        nodes.crash(List.of(nodes.at(site)));
    }

    void endOutage() {
        if (outage != null) {
            nodes.start(List.of(outage.node));
            outage = null;
        }
    }

    /** Publishers keep trying meanwhile, so that messages arrive as soon as a recovered shard has a leader. */
    void recover() throws IOException {
        if (outage == null) {
            nodes.awaitSettled();
            catchUp(nodes.at(Site.EU_A));
        }
        Outage survivor = outage != null ? outage : new Outage(nodes.at(Site.EU_A), model.snapshot());
        List<Node> lost = Site.VOTERS.stream()
                .filter(site -> site != survivor.node.site())
                .map(nodes::at)
                .toList();
        catchUp(nodes.at(Site.US));
        subscribers.endEpochs("");
        nodes.crash(lost);
        endOutage();
        model.recoverFrom(survivor.contents);
        List<Runnable> publishes = model.channels("").stream()
                .filter(channel -> !channel.equals(Model.LETTERS))
                .map(messages::beginPublish)
                .toList();
        List<String> lostIds = lost.stream().map(Node::id).toList();
        Calls.change(() -> ForcedRecovery.start(nodes.operator(), lostIds));
        publishes.forEach(Runnable::run);
        for (Node node : lost) {
            nodes.join(node.site());
        }
    }

    /** A confirmed read returns once the node's replica has applied everything that was committed. */
    private void catchUp(Node node) {
        model.channels("").forEach(channel -> retry(() -> await(node.client().describeChannel(channel))));
    }
}
