package dev.skein.systemtests.model;

import static dev.skein.systemtests.model.nodes.Calls.await;
import static dev.skein.systemtests.model.nodes.Calls.retry;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;

import dev.skein.client.Change;
import dev.skein.client.Reason;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.systemtests.model.nodes.Node;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.nodes.Site;
import dev.skein.systemtests.model.reference.Fold;
import dev.skein.systemtests.model.reference.Item;
import dev.skein.systemtests.model.reference.Model;
import dev.skein.systemtests.model.reference.RoomModel;
import dev.skein.systemtests.model.reference.RoomRules;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The writes that a room with participants may refuse. */
record RoomSteps(Nodes nodes, Model model, MessageSteps messages) {

    private static final Set<Reason> OF_ROOMS = Set.of(
            Reason.NOT_PARTICIPANT,
            Reason.MUTED,
            Reason.PERMISSION_DENIED,
            Reason.ROOM_CONFLICT,
            Reason.TARGET_NOT_FOUND);

    private record Result(
            @Nullable Receipt receipt, @Nullable SkeinException refusal) {}

    void change(Operation.ChangeRoom step) {
        String channel = step.channel();
        Item item = messages.changeItem(step.author(), Change.ofRoom(step.change()), false);
        write(step.via(), channel, item, step.byUser()).ifPresent(receipt -> {
            boolean stored = model.channel(channel).room().isChangedBy(step.author(), step.change());
            expect(
                    receipt.duplicate() != stored,
                    "receipt of " + step.change(),
                    receipt,
                    stored ? "a new serial" : "a duplicate");
            if (stored) {
                messages.record(channel, receipt.serial(), item);
            }
        });
    }

    void say(Operation.Say step) {
        List<Fold.Line> lines = new Fold(model.channel(step.channel()), step.user()).lines();
        Item item = messages.plainItem(step.user())
                .with(step.replies() && !lines.isEmpty() ? lines.getLast().serial() : 0, step.mentions());
        write(step.via(), step.channel(), item, true)
                .ifPresent(receipt -> messages.record(step.channel(), receipt.serial(), item));
    }

    /** Empty if the room has refused the item, as it must. */
    Optional<Receipt> write(Site via, String channel, Item item, boolean byUser) {
        String name = channel.substring(channel.indexOf(':') + 1);
        boolean needsRole =
                byUser || (item.roomChange().isPresent() && !item.user().isEmpty());
        RoomModel direct = model.hasParticipants(channel)
                ? model.channel(Model.namespaceOf(channel) + ":" + RoomModel.DIRECT)
                        .room()
                : new RoomModel();
        Set<Reason> refusals = new RoomRules(model.channel(channel), name, item, needsRole, direct).refusals();
        Node node = nodes.near(via);
        Result result = retry(() -> send(byUser ? nodes.users().at(node, item.user()) : node.client(), channel, item));
        expect(
                result.refusal == null ? refusals.isEmpty() : refusals.contains(result.refusal.reason()),
                "outcome of " + item + " in " + channel,
                result,
                refusals.isEmpty() ? "a receipt" : "one of " + refusals);
        return Optional.ofNullable(result.receipt);
    }

    private static Result send(SkeinClient client, String channel, Item item) {
        try {
            return new Result(await(client.publish(channel, MessageSteps.outgoing(item))), null);
        } catch (SkeinException failed) {
            if (!OF_ROOMS.contains(failed.reason())) {
                throw failed;
            }
            return new Result(null, failed);
        }
    }
}
