package dev.skein.systemtests.model;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Calls.eventually;
import static dev.skein.systemtests.model.nodes.Calls.retry;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;
import static dev.skein.systemtests.model.nodes.Mismatch.expectEqual;

import dev.skein.client.Deletion;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Message;
import dev.skein.client.Reason;
import dev.skein.client.Worker;
import dev.skein.client.erasure.ErasureReport;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.client.groups.GroupStatus;
import dev.skein.client.groups.Groups;
import dev.skein.client.groups.Webhook;
import dev.skein.systemtests.model.nodes.Calls;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.readers.Receiver;
import dev.skein.systemtests.model.readers.Seen;
import dev.skein.systemtests.model.reference.GroupModel;
import dev.skein.systemtests.model.reference.Model;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Manages and consumes groups, and compares their deliveries, dead letters and lag with the model. */
final class GroupSteps {

    private static final int ATTEMPTS_MAX = 3;

    private final Nodes nodes;
    private final Model model;
    private final Receiver receiver;

    GroupSteps(Nodes nodes, Model model, Receiver receiver) {
        this.nodes = nodes;
        this.model = model;
        this.receiver = receiver;
    }

    /** A webhook is paused except while it is consumed, so that the sequence alone decides what it gets. */
    void create(Operation.CreateGroup step) {
        if (!model.namespaces().contains(step.namespace())) {
            return;
        }
        if (model.groups().containsKey(step.group())) {
            Calls.change(() -> groups().delete(step.group()), Reason.NOT_FOUND);
        }
        GroupSpec spec = GroupSpec.of(step.group(), step.namespace() + ":" + step.prefix() + "*")
                .withBackoff(Duration.ofMillis(10), Duration.ofMillis(20))
                .withDeadLetters(Model.LETTERS, ATTEMPTS_MAX);
        Webhook webhook = Webhook.to(receiver.url())
                .withBatchMessagesMax(2)
                .withConcurrency(1)
                .withTimeout(Calls.TIMEOUT);
        GroupStart start = start(step.fromLatest());
        Calls.change(
                () -> switch (step.kind()) {
                    case ORDERED -> groups().create(spec, start);
                    case UNORDERED -> groups().create(spec.unordered(), start);
                    case WEBHOOK -> groups().createPaused(spec.withWebhook(webhook), start);
                },
                Reason.ALREADY_EXISTS);
        model.startGroup(
                step.group(),
                new GroupModel(step.namespace(), step.prefix(), step.kind(), new HashSet<>()),
                step.fromLatest());
    }

    void reset(Operation.ResetGroup step) {
        GroupModel group = model.groups().get(step.group());
        if (group != null) {
            Calls.change(() -> groups().reset(step.group(), start(step.fromLatest())));
            model.startGroup(step.group(), group, step.fromLatest());
        }
    }

    void consume(Operation.Consume step) {
        GroupModel group = model.groups().get(step.group());
        if (group == null) {
            return;
        }
        receiver.clear();
        List<Seen> received = group.kind() == GroupModel.Kind.WEBHOOK ? runWebhook(step, group) : runWorker(step);
        List<Seen> distinct = new ArrayList<>(new LinkedHashSet<>(received));
        if (group.kind() == GroupModel.Kind.UNORDERED) {
            distinct.sort(Comparator.comparingLong(Seen::serial));
        }
        List<Model.Placed> owed = model.owed(group);
        expectEqual("deliveries of group " + step.group(), Seen.byChannel(distinct), Seen.all(owed));
        owed.forEach(message -> group.done().add(message.item()));
        recordLetters(owed);
    }

    private List<Seen> runWorker(Operation.Consume step) {
        try (Worker worker = nodes.near(step.via()).client().consume(step.group(), 3, receiver::handle)) {
            await(worker.started());
            awaitLag(step.group(), 0);
        }
        return receiver.received();
    }

    private List<Seen> runWebhook(Operation.Consume step, GroupModel group) {
        receiver.hold();
        Calls.change(() -> groups().resume(step.group()));
        List<Model.Placed> owed = model.owed(group);
        List<Seen> excused = step.purge() && !owed.isEmpty()
                ? purgeDuringDelivery(owed.get(0).channel())
                : List.of();
        receiver.release();
        awaitLag(step.group(), 0);
        Calls.change(() -> groups().pause(step.group()));
        List<Seen> received = new ArrayList<>(receiver.received());
        excused.forEach(received::remove);
        return received;
    }

    /** Returns the purged messages that had been sent when their erasure was reported. No others may follow. */
    private List<Seen> purgeDuringDelivery(String channel) {
        eventually(() -> expect(!receiver.received().isEmpty(), "webhook requests", 0, "at least one"));
        Calls.change(() -> nodes.operator().deletions().delete(Deletion.purge(channel)));
        model.delete(channel, 1, Long.MAX_VALUE);
        ErasureReport report = retry(() -> await(nodes.operator().erasure().awaitChannel(channel, Calls.TIMEOUT)));
        expect(report.erased(), "erasure of " + channel, report, "nothing pending");
        return receiver.received().stream()
                .filter(message -> message.channel().equals(channel))
                .toList();
    }

    /** Each poison message must have one new dead letter. The cluster chooses their order. */
    private void recordLetters(List<Model.Placed> consumed) {
        Map<String, Model.Placed> failed = new TreeMap<>();
        consumed.stream()
                .filter(each -> each.item().poison())
                .forEach(each -> failed.put(each.channel() + "/" + each.serial(), each));
        long from = model.channel(Model.LETTERS).lastSerial() + 1;
        HistoryQuery query = HistoryQuery.newestFirst(Model.LETTERS).withLimit(HistoryQuery.LIMIT_MAX);
        List<String> originals = retry(() -> await(nodes.operator().history(query))).messages().stream()
                .filter(letter -> letter.serial() >= from)
                .sorted(Comparator.comparingLong(Message::serial))
                .map(letter -> label(letter, "channel") + "/" + label(letter, "serial"))
                .toList();
        expectEqual("new dead letters", originals.stream().sorted().toList(), List.copyOf(failed.keySet()));
        originals.forEach(original -> model.deadLetter(Objects.requireNonNull(failed.get(original))));
    }

    private static String label(Message letter, String name) {
        return letter.headers().stream()
                .filter(header -> header.key().equals("skein-dead-letter-" + name))
                .map(header -> header.value().utf8())
                .findFirst()
                .orElse("none");
    }

    void checkLag() {
        model.groups().forEach((name, group) -> awaitLag(name, model.owed(group).size()));
    }

    private void awaitLag(String group, int messages) {
        eventually(() -> {
            GroupStatus.Lag lag = await(groups().describe(group)).lag();
            expect(
                    !lag.estimated() && lag.messages() == messages,
                    "lag of group " + group,
                    lag,
                    messages + " messages");
        });
    }

    private Groups groups() {
        return nodes.operator().groups();
    }

    private static GroupStart start(boolean fromLatest) {
        return fromLatest ? GroupStart.latest() : GroupStart.earliest();
    }
}
