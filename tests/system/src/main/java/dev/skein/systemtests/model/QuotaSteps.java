package dev.skein.systemtests.model;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Calls.eventually;
import static dev.skein.systemtests.model.nodes.Mismatch.expectEqual;

import dev.skein.client.OutgoingMessage;
import dev.skein.client.PublishOptions;
import dev.skein.client.Reason;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceQuota;
import dev.skein.systemtests.model.nodes.Calls;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.reference.Item;
import dev.skein.systemtests.model.reference.Model;
import java.io.IOException;
import java.util.List;

/** Lowers a namespace's quota below what it stores, and lifts it again. */
record QuotaSteps(Nodes nodes, Model model, MessageSteps messages) {

    void run(Operation.AtQuota step, Trial trial) throws IOException {
        String channel = step.channel();
        if (!model.hasChannel(channel)) {
            return;
        }
        nodes.awaitSettled();
        setQuota(channel, 1);
        if (model.channel(channel).readable().values().stream().anyMatch(Item::hasPayload)) {
            // A condition that cannot hold shows when the shard has the quota, and stores nothing until then.
            PublishOptions never = PublishOptions.allOrNothing().withExpectedLastSerial(1L << 60);
            eventually(() -> expectRefusal(step, never));
            expectRefusal(step, PublishOptions.allOrNothing());
        }
        step.removal().apply(trial);
        setQuota(channel, 0);
    }

    private void expectRefusal(Operation.AtQuota step, PublishOptions options) {
        List<OutgoingMessage> message = List.of(MessageSteps.outgoing(messages.plainItem("")));
        Object outcome;
        try {
            outcome = await(nodes.near(step.via()).client().publish(step.channel(), message, options));
        } catch (SkeinException refused) {
            outcome = refused.reason();
        }
        expectEqual("publish beyond the quota", outcome, Reason.STORAGE_QUOTA_EXCEEDED);
    }

    private void setQuota(String channel, long bytes) {
        NamespaceChange change = NamespaceChange.builder(Model.namespaceOf(channel))
                .quota(NamespaceQuota.none().withStoredBytes(bytes))
                .build();
        Calls.change(() -> nodes.operator().admin().alterNamespace(change));
    }
}
