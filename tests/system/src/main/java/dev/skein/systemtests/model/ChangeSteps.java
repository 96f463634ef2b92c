package dev.skein.systemtests.model;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Calls.retry;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;

import dev.skein.client.Change;
import dev.skein.client.HistoryQuery;
import dev.skein.client.Mentions;
import dev.skein.client.Message;
import dev.skein.client.RoomChange;
import dev.skein.client.erasure.Erasure;
import dev.skein.client.erasure.UserErasureReport;
import dev.skein.systemtests.model.nodes.Calls;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.readers.Disks;
import dev.skein.systemtests.model.reference.Fold;
import dev.skein.systemtests.model.reference.Item;
import dev.skein.systemtests.model.reference.Model;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The steps that change messages, and erase a user. */
record ChangeSteps(Nodes nodes, Model model, MessageSteps messages, RoomSteps rooms) {
    void change(Operation.ChangeMessage step) {
        Fold fold = new Fold(model.channel(step.channel()), step.user());
        if (!model.hasChanges(step.channel())) {
            return;
        }
        if (fold.withReplies().isEmpty()) {
            messages.publish(new Operation.Publish(step.via(), step.channel(), 3, "", step.ago(), false));
        }
        List<Fold.Line> lines = fold.withReplies();
        Fold.Line line = lines.get(Math.max(0, lines.size() - 1 - step.ago()));
        Item target = Objects.requireNonNull(fold.channel().readable().get(line.serial()));
        boolean moderates = step.kind() == Change.Kind.EDIT && !step.user().equals(target.user());
        Change change = moderates ? changeOf(step.kind(), line).asModerator() : changeOf(step.kind(), line);
        boolean revises = step.kind() == Change.Kind.EDIT || step.kind() == Change.Kind.APPEND;
        String user = (revises && !moderates) || step.kind() == Change.Kind.DELETE ? target.user() : step.user();
        // If a time to live and the age pass together, it is open whether the change's dead letter stays.
        Item item = messages.changeItem(user, change, step.poison() && revises && target.expiryHour() == Item.NEVER)
                .with(0, step.kind() == Change.Kind.EDIT && step.ago() == 0 ? Mentions.of("cy") : Mentions.NONE);
        boolean clearsUnread =
                line.serial() == fold.read() && fold.channel().room().isMarkedUnread(user);
        boolean movesBack = step.kind() == Change.Kind.READ && line.serial() <= fold.read() && !clearsUnread;
        rooms.write(step.via(), step.channel(), item, step.byUser() && !user.isEmpty())
                .ifPresent(receipt -> {
                    if (movesBack) {
                        expect(receipt.duplicate(), "receipt of a marker that moves back", receipt, "a duplicate");
                    } else {
                        messages.record(step.channel(), receipt.serial(), item);
                    }
                });
    }

    void eraseUser(Operation.EraseUser step) {
        String namespace = step.namespace();
        if (!namespace.isEmpty() && !model.namespaces().contains(namespace)) {
            return;
        }
        nodes.awaitSettled();
        Erasure erasure = nodes.near(step.via()).client().erasure();
        UserErasureReport report = retry(() -> await(
                namespace.isEmpty()
                        ? erasure.eraseUser(step.user(), "", Calls.TIMEOUT, _ -> {})
                        : erasure.eraseUserIn(namespace, step.user(), "", Calls.TIMEOUT, _ -> {})));
        expect(report.erased(), "erasure of " + step.user(), report, "nothing pending");
        for (String channel : model.channels(namespace.isEmpty() ? "" : namespace + ":")) {
            follow(channel, step.user());
        }
        Change forget = Change.ofRoom(RoomChange.of(RoomChange.Action.FORGET, step.user()));
        model.recordErasure(new Model.Erasure(
                namespace,
                item -> names(item, step.user()) && !item.isByModerator(),
                messages.changeItem("", forget, false)));
        // Other namespaces may still have the bytes of their own deletions.
        for (String other : model.namespaces()) {
            if (!namespace.isEmpty() && !other.equals(namespace) && !other.equals(Model.LETTER_NAMESPACE)) {
                var _ = retry(() -> await(erasure.awaitNamespace(other, Calls.TIMEOUT)));
            }
        }
        Disks.check(nodes, model);
        nodes.users().renew(step.user());
    }

    /** The server announces the deletions in an order of its own. A moderator's edits stay. */
    private void follow(String channel, String user) {
        List<Model.Placed> erased = model.readable(channel).stream()
                .filter(each -> names(each.item(), user) && !each.item().isByModerator())
                .toList();
        if (erased.isEmpty() && !model.hasParticipants(channel)) {
            return;
        }
        erased.forEach(each -> model.delete(channel, each.serial(), each.serial()));
        if (model.hasParticipants(channel)) {
            forget(channel, user);
        }
        HistoryQuery news = HistoryQuery.oldestFirst(channel)
                .withFrom(model.channel(channel).lastSerial() + 1)
                .withLimit(HistoryQuery.LIMIT_MAX);
        Set<Long> repeated = erased.stream()
                .map(Model.Placed::item)
                .filter(item -> item.is(Change.Kind.DELETE))
                .map(Item::target)
                .collect(Collectors.toSet());
        Set<Long> announced = new HashSet<>();
        for (Message notice : retry(() -> await(nodes.operator().history(news))).messages()) {
            Item item = messages.changeItem("", notice.change().orElseThrow(), false);
            expect(
                    repeated.contains(item.target())
                            || erased.stream().anyMatch(each -> each.serial() == item.target()),
                    "deletion in " + channel,
                    item,
                    "one of a message of " + user);
            messages.record(channel, notice.serial(), item);
            announced.add(item.target());
        }
        expect(announced.containsAll(repeated), "deletions in " + channel, announced, "also " + repeated);
    }

    /** A room that knows the user first forgets them. That change names them, so it is erased too. */
    private void forget(String channel, String user) {
        RoomChange forget = RoomChange.of(RoomChange.Action.FORGET, user);
        if (model.channel(channel).room().isChangedBy("", forget)) {
            long serial = model.channel(channel).lastSerial() + 1;
            model.publish(
                    channel,
                    serial,
                    messages.changeItem("", Change.ofRoom(forget).asModerator(), false));
            model.delete(channel, serial, serial);
        }
    }

    private static boolean names(Item item, String user) {
        return item.user().equals(user)
                || item.roomChange()
                        .filter(change -> change.user().equals(user))
                        .isPresent();
    }

    private static Change changeOf(Change.Kind kind, Fold.Line line) {
        return switch (kind) {
            case EDIT -> Change.edit(line.serial()).ifVersion(line.version());
            case APPEND -> Change.append(line.serial());
            case DELETE -> Change.delete(line.serial());
            case READ -> Change.read(line.serial());
            default ->
                line.own() ? Change.unreact(line.serial(), Fold.REACTION) : Change.react(line.serial(), Fold.REACTION);
        };
    }
}
