package dev.skein.systemtests.model;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Calls.eventually;
import static dev.skein.systemtests.model.nodes.Calls.retry;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;

import dev.skein.backup.BackupPruner;
import dev.skein.backup.Backups;
import dev.skein.backup.model.BackupOptions;
import dev.skein.backup.model.RestoreOptions;
import dev.skein.client.Reason;
import dev.skein.client.SkeinException;
import dev.skein.client.admin.Admin;
import dev.skein.client.admin.Namespace;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Retention;
import dev.skein.client.admin.RoomOptions;
import dev.skein.client.erasure.ErasureReport;
import dev.skein.systemtests.model.nodes.Calls;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.nodes.Site;
import dev.skein.systemtests.model.readers.Disks;
import dev.skein.systemtests.model.readers.Readers;
import dev.skein.systemtests.model.readers.Subscribers;
import dev.skein.systemtests.model.reference.Item;
import dev.skein.systemtests.model.reference.Model;
import dev.skein.systemtests.model.reference.Policy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Creates, alters, erases, backs up and restores namespaces. */
final class NamespaceSteps {

    private final Nodes nodes;
    private final Model model;
    private final Readers readers;
    private final Subscribers subscribers;
    private final Path backup;

    /** Newest first. */
    private final List<Increment> increments = new ArrayList<>();

    private record Increment(Model contents, Instant completed) {}

    NamespaceSteps(Nodes nodes, Model model, Readers readers, Subscribers subscribers, Path backup) {
        this.nodes = nodes;
        this.model = model;
        this.readers = readers;
        this.subscribers = subscribers;
        this.backup = backup;
    }

    void create(Operation.CreateNamespace step) {
        delete(step.namespace());
        RoomOptions rooms = step.participants() ? RoomOptions.none().withParticipants(true) : RoomOptions.none();
        NamespaceSpec spec = NamespaceSpec.builder(step.namespace())
                .changes(step.changes())
                .rooms(step.changes() ? rooms.withCompactAfter(CompactionSteps.NOT_WITHIN_A_TRIAL) : rooms)
                .build()
                .withShards(step.shards())
                .withHomeRegion(Site.HOME)
                .withRegions(regions(step.homeOnly()))
                .withRetention(retention(step.policy()));
        Calls.change(() -> admin().createNamespace(spec), Reason.ALREADY_EXISTS);
        model.createNamespace(step.namespace(), step.policy(), step.homeOnly(), step.changes());
        if (step.participants()) {
            model.namespace(step.namespace()).addParticipants();
        }
    }

    private void delete(String name) {
        for (Namespace namespace : retry(() -> await(admin().namespaces()))) {
            if (namespace.spec().name().equals(name)) {
                subscribers.endEpochs(name + ":");
                subscribers.rooms().close(name + ":");
                Calls.change(
                        () -> admin().deleteNamespace(name, namespace.epoch()),
                        Reason.UNKNOWN_NAMESPACE,
                        Reason.NOT_FOUND);
                model.deleteNamespace(name);
            }
        }
    }

    void setRetention(Operation.SetRetention step) {
        if (model.namespaces().contains(step.namespace())) {
            Calls.change(() -> admin().alterNamespace(
                            NamespaceChange.of(step.namespace()).withRetention(retention(step.policy()))));
            model.setPolicy(step.namespace(), step.policy());
            readers.awaitRemovals(step.namespace() + ":");
        }
    }

    void setResidency(Operation.SetResidency step) {
        String name = step.namespace();
        if (!model.namespaces().contains(name)) {
            return;
        }
        NamespaceChange change = NamespaceChange.of(name).withRegions(regions(step.homeOnly()));
        if (step.homeOnly() && !model.namespace(name).isHomeOnly() && model.isCopied(name)) {
            expect(
                    retry(() -> isUnsafe(change)),
                    "residency of " + name,
                    "narrowed",
                    "a refusal, for its dead letters");
        } else {
            Calls.change(() -> admin().alterNamespace(change));
            model.setHomeOnly(name, step.homeOnly());
        }
    }

    private boolean isUnsafe(NamespaceChange change) {
        try {
            await(admin().alterNamespace(change));
            return false;
        } catch (SkeinException refused) {
            if (refused.reason() != Reason.UNSAFE_CHANGE) {
                throw refused;
            }
            return true;
        }
    }

    void erase() {
        nodes.awaitSettled();
        awaitResidency();
        for (String name : model.namespaces()) {
            // Erasing the originals must cover their dead letters.
            if (!name.equals(Model.LETTER_NAMESPACE)) {
                ErasureReport report =
                        retry(() -> await(nodes.operator().erasure().awaitNamespace(name, Calls.TIMEOUT)));
                expect(report.erased(), "erasure of " + name, report, "nothing pending");
            }
        }
        Disks.check(nodes, model);
    }

    /** The balancer reports a move only from its next round on. */
    private void awaitResidency() {
        String outside = nodes.at(Site.US).id();
        eventually(() -> await(admin().status(true)).namespaces().stream()
                .filter(each -> model.namespaces().contains(each.name())
                        && model.namespace(each.name()).isHomeOnly())
                .flatMap(each -> each.shardStatus().stream())
                .forEach(shard -> expect(
                        shard.replicas().stream()
                                .noneMatch(replica -> replica.node().equals(outside)),
                        "replicas outside the home region",
                        shard,
                        "none")));
    }

    void backup(Operation.Backup step) {
        BackupOptions options = BackupOptions.defaults().withKeys(true);
        retry(() ->
                await(start(() -> Backups.of(nodes.near(step.via()).client()).create(backup, options))));
        Instant completed = nodes.clock().now().plusMillis(50);
        // Log time can differ a little from the clock, and later messages must be later by both.
        eventually(() -> expect(
                nodes.clock().now().isAfter(completed.plusMillis(50)),
                "time",
                nodes.clock().now(),
                "later"));
        increments.add(0, new Increment(model.snapshot(), completed));
        // Pruning must not change what any later restore returns.
        if (increments.size() > 2) {
            increments.remove(2);
            BackupPruner.prune(backup, increments.get(1).completed, progress -> {});
        }
    }

    void restore(Operation.Restore step) {
        if (increments.isEmpty()) {
            return;
        }
        int ago = step.incrementsAgo() % increments.size();
        Increment increment = increments.get(ago);
        if (!increment.contents.namespaces().contains(step.source())) {
            return;
        }
        delete(step.namespace());
        RestoreOptions latest = RestoreOptions.defaults()
                .withNamespace(step.source())
                .withNewName(step.namespace())
                .withShards(step.shards())
                .withKeys(true);
        Model newest = increments.get(0).contents;
        // The model cannot keep later removals of messages, so it keeps those of users only where there are no others.
        boolean keeps = step.keepsRemovals()
                && newest.namespaces().contains(step.source())
                && newest.namespace(step.source()).onlyAddsTo(increment.contents.namespace(step.source()));
        RestoreOptions options =
                ago == 0 ? latest : latest.withUntil(increment.completed).withUndoRemovals(!keeps);
        Calls.change(() -> start(() -> Backups.of(nodes.operator()).restore(backup, options)), Reason.ALREADY_EXISTS);
        List<Model> since =
                increments.subList(0, ago + 1).stream().map(Increment::contents).toList();
        model.restore(since, step.source(), step.namespace(), !keeps);
        readers.awaitRemovals(step.namespace() + ":");
    }

    /** Runs a blocking call on its own thread, so that waiting for it has a time limit. */
    private static <T> CompletableFuture<T> start(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, Thread::startVirtualThread);
    }

    private Admin admin() {
        return nodes.operator().admin();
    }

    private static List<String> regions(boolean homeOnly) {
        return homeOnly ? List.of(Site.HOME) : List.of();
    }

    private static Retention retention(Policy policy) {
        Duration age = MessageSteps.hours(policy.ageHours());
        return new Retention(
                age,
                policy.asBytes() ? (long) policy.messages() * Item.PAYLOAD_BYTES : 0,
                policy.asBytes() ? 0 : policy.messages(),
                policy.forgets() ? age : Duration.ZERO,
                policy.latestPerKey());
    }
}
