package dev.skein.systemtests.model;

import dev.skein.client.Change;
import dev.skein.client.Mentions;
import dev.skein.client.RoomChange;
import dev.skein.client.RoomRole;
import dev.skein.systemtests.model.nodes.Site;
import dev.skein.systemtests.model.reference.Fold;
import dev.skein.systemtests.model.reference.GroupModel;
import dev.skein.systemtests.model.reference.Model;
import dev.skein.systemtests.model.reference.Policy;
import dev.skein.systemtests.model.reference.RoomModel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** Makes the sequence of a seed. Each seed has its own weights, so that rare combinations are common in some seeds. */
final class Generator {

    static final List<String> NAMESPACES = List.of("red", "blue");

    private final SplittableRandom random;

    /** Decides which removals concern a tenant, apart from the choice of steps. */
    private final SplittableRandom tenants;

    private final List<Operation> sequence = new ArrayList<>();
    private final List<Runnable> choices = new ArrayList<>();

    /** Every third seed uses changes, in place of retention by key. */
    private final boolean changes;

    /** Every second one of those lets room changes, deletions and withdrawn reactions reach their age. */
    private final boolean compacts;

    /** Half of each kind have participants, which rule out forgetting channels. */
    private final boolean participants;

    /** Every fifth seed has a backup of what each recovery loses, and restores that. */
    private final boolean restoresLosses;

    private Generator(long seed) {
        restoresLosses = Math.floorMod(seed, 5) == 0;
        changes = Math.floorMod(seed, 3) == 2;
        compacts = Math.floorMod(seed, 6) == 5;
        participants = changes && Math.floorMod(seed, 12) >= 6;
        random = new SplittableRandom(seed);
        tenants = new SplittableRandom(~seed);
        offer(16, this::publish);
        offer(1, () -> new Operation.Republish(site(), channel()));
        offer(6, () -> sometimesAtQuota(delete()));
        offer(4, () -> new Operation.Attach(site(), channel()));
        offer(2, Operation.PassHour::new);
        offer(2, Operation.Erase::new);
        offer(1, () -> createNamespace(namespace()));
        offer(3, () -> new Operation.SetRetention(namespace(), policy()));
        offer(1, () -> new Operation.SetResidency(namespace(), random.nextBoolean()));
        offer(3, () -> new Operation.Backup(site()));
        offer(
                2,
                () -> new Operation.Restore(
                        namespace(),
                        pick(NAMESPACES),
                        random.nextInt(1, 4),
                        random.nextInt(3),
                        participants && oneIn(2)));
        offer(3, this::startGroup);
        offer(6, () -> new Operation.Consume(site(), group(), oneIn(3)));
        offer(1, () -> new Operation.Revoke(site(), pick(List.of(AccessSteps.Kind.values()))));
        offer(2, () -> new Operation.Restart(oneIn(3) ? Site.STORAGE : List.of(site()), random.nextBoolean()));
        offer(1, () -> new Operation.ReplaceNode(pick(Site.VOTERS)));
        choices.addAll(Collections.nCopies(random.nextInt(4) + (restoresLosses ? 4 : 0), this::outage));
        if (changes) {
            offer(24, this::change);
            offer(2, this::eraseUser);
        }
        if (participants) {
            offer(50, this::changeRoom);
            offer(
                    20,
                    () -> new Operation.Say(
                            site(),
                            room(),
                            pick(RoomModel.USERS),
                            oneIn(2),
                            pick(List.of(Mentions.NONE, Mentions.of("bob", "cy"), Mentions.EVERYBODY))));
        }
        if (participants && compacts) {
            offer(6, () -> new Operation.Compact(site(), namespace()));
        }
    }

    /** About so many steps, and then those that consume every group and search the disks. */
    static List<Operation> sequence(long seed, int steps) {
        return new Generator(seed).generate(steps);
    }

    private List<Operation> generate(int steps) {
        NAMESPACES.forEach(name -> sequence.add(createNamespace(name)));
        sequence.add(createGroup("first"));
        if (participants) {
            String room = NAMESPACES.get(0) + ":" + Model.CHANNELS.get(0);
            sequence.add(new Operation.ChangeRoom(site(), room, "ann", true, settings(RoomChange.create())));
            sequence.add(new Operation.ChangeRoom(site(), room, "ann", true, RoomChange.add("bob", role())));
        }
        while (sequence.size() < steps) {
            pick(choices).run();
        }
        sequence.add(new Operation.Consume(site(), "first", false));
        sequence.add(new Operation.Consume(site(), "second", false));
        if (participants && compacts) {
            sequence.add(new Operation.Compact(site(), NAMESPACES.get(0)));
        }
        sequence.add(new Operation.Erase());
        return List.copyOf(sequence);
    }

    private void offer(int meanWeight, Supplier<Operation> operation) {
        int weight = meanWeight / 2 + random.nextInt(meanWeight + 1);
        choices.addAll(Collections.nCopies(weight, () -> sequence.add(operation.get())));
    }

    /** The stale node misses messages, and then changes to groups that refer to them. */
    private void outage() {
        sequence.add(new Operation.BeginOutage(pick(Site.VOTERS)));
        for (int left = random.nextInt(5); left > 0; left--) {
            sequence.add(participants && oneIn(2) ? changeRoom() : changes && oneIn(2) ? change() : publish());
        }
        for (int left = random.nextInt(3); left > 0; left--) {
            sequence.add(startGroup());
        }
        if (restoresLosses) {
            recoverAndRestore();
        } else if (!oneIn(4)) {
            sequence.add(new Operation.Recover());
        }
    }

    private void recoverAndRestore() {
        sequence.add(new Operation.Backup(site()));
        sequence.add(new Operation.Recover());
        sequence.add(new Operation.Backup(site()));
        sequence.add(new Operation.Restore(namespace(), namespace(), random.nextInt(1, 4), random.nextInt(2), false));
    }

    private Operation publish() {
        return new Operation.Publish(
                site(),
                channel(),
                random.nextInt(1, 5),
                pick(List.of("", "", "x", "y")),
                oneIn(5) ? random.nextInt(1, 3) : 0,
                oneIn(4));
    }

    private Operation change() {
        return new Operation.ChangeMessage(
                site(),
                channel(),
                random.nextInt(3),
                pick(List.copyOf(EnumSet.range(Change.Kind.EDIT, Change.Kind.READ))),
                pick(Fold.USERS),
                oneIn(4),
                participants && !oneIn(3));
    }

    private Operation changeRoom() {
        String room = room();
        String author = oneIn(2) ? "ann" : pick(RoomModel.USERS);
        String user = pick(RoomModel.USERS);
        if (room.endsWith(RoomModel.DIRECT) && oneIn(2)) {
            RoomChange open = RoomChange.of(RoomChange.Action.OPEN_DIRECT, author.equals("ann") ? "bob" : "ann");
            return new Operation.ChangeRoom(site(), room, author, true, open);
        }
        RoomChange change =
                room.endsWith(Model.CHANNELS.get(0)) || oneIn(2) ? roomChange(user) : settings(RoomChange.create());
        return new Operation.ChangeRoom(site(), room, author, !oneIn(3), change);
    }

    private RoomChange roomChange(String user) {
        return pick(List.of(
                settings(RoomChange.create()),
                settings(RoomChange.update()),
                RoomChange.add(user),
                RoomChange.add(user),
                RoomChange.add(user, role()),
                RoomChange.join(),
                RoomChange.leave(),
                RoomChange.remove(user),
                RoomChange.setRole(user, role()),
                RoomChange.mute(user, MessageSteps.hours(oneIn(3) ? 0 : 1)),
                RoomChange.ban(user),
                RoomChange.unban(user),
                RoomChange.markUnread(),
                RoomChange.handOver(user),
                RoomChange.stayOut(),
                oneIn(2) ? RoomChange.favorite(!oneIn(3)) : RoomChange.silenced(!oneIn(3)),
                oneIn(3) ? RoomChange.unpin(random.nextInt(3, 7)) : RoomChange.pin(random.nextInt(3, 7)),
                oneIn(2) ? RoomChange.delete() : RoomChange.update().withModeratorsOnly(oneIn(2)),
                RoomChange.of(RoomChange.Action.FORGET, user)));
    }

    private RoomChange settings(RoomChange change) {
        RoomChange described = change.withDescription(pick(List.of("", "1", "2")));
        return oneIn(3) ? described : described.withOpen(oneIn(2)).withHideHistory(oneIn(2));
    }

    private RoomRole role() {
        return pick(List.of(RoomRole.MEMBER, RoomRole.MODERATOR, RoomRole.OWNER));
    }

    private String room() {
        return oneIn(6) ? namespace() + ":" + RoomModel.DIRECT : channel();
    }

    private Operation.Delete delete() {
        return new Operation.Delete(site(), channel(), random.nextInt(4), random.nextInt(4), oneIn(5));
    }

    private Operation sometimesAtQuota(Operation.Delete step) {
        return !step.notice() && tenants.nextInt(4) == 0
                ? new Operation.AtQuota(step.via(), step.channel(), step)
                : step;
    }

    private Operation eraseUser() {
        String namespace = tenants.nextBoolean() ? "" : NAMESPACES.get(tenants.nextInt(NAMESPACES.size()));
        Operation.EraseUser step = new Operation.EraseUser(site(), pick(Fold.USERS), namespace);
        String channel = NAMESPACES.getFirst() + ":" + Model.CHANNELS.getFirst();
        return tenants.nextInt(3) == 0 ? new Operation.AtQuota(step.via(), channel, step) : step;
    }

    private Operation createNamespace(String name) {
        return new Operation.CreateNamespace(
                name, random.nextInt(1, 3), policy(), oneIn(3) || restoresLosses, changes, participants);
    }

    private Operation startGroup() {
        return oneIn(2) ? createGroup(group()) : new Operation.ResetGroup(group(), oneIn(2));
    }

    private Operation createGroup(String name) {
        return new Operation.CreateGroup(
                name, namespace(), pick(List.of("", "room.")), pick(List.of(GroupModel.Kind.values())), oneIn(2));
    }

    private Policy policy() {
        int ageHours = oneIn(3) ? random.nextInt(1, 3) : 0;
        return new Policy(
                oneIn(2) ? random.nextInt(2, 7) : 0,
                oneIn(3),
                ageHours,
                ageHours > 0 && oneIn(2) && !participants,
                oneIn(2) && !changes);
    }

    // Names are skewed, so that steps meet on the same data.

    private String namespace() {
        return NAMESPACES.get(oneIn(5) ? 1 : 0);
    }

    private String channel() {
        return namespace() + ":" + (oneIn(2) ? Model.CHANNELS.get(0) : pick(Model.CHANNELS));
    }

    private String group() {
        return oneIn(3) ? "second" : "first";
    }

    private Site site() {
        return pick(List.of(Site.values()));
    }

    private boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
