package dev.skein.systemtests.model;

import dev.skein.core.FileTree;
import dev.skein.local.process.Progress;
import dev.skein.systemtests.model.nodes.Mismatch;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.nodes.Site;
import dev.skein.systemtests.model.readers.OpenRooms;
import dev.skein.systemtests.model.readers.Readers;
import dev.skein.systemtests.model.readers.Receiver;
import dev.skein.systemtests.model.readers.Subscribers;
import dev.skein.systemtests.model.reference.Model;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Runs one sequence on a new cluster and a new model, and compares them after each step. */
final class Trial {

    final MessageSteps messages;
    final ChangeSteps changes;
    final RoomSteps rooms;
    final NamespaceSteps namespaces;
    final QuotaSteps quotas;
    final GroupSteps groups;
    final CompactionSteps compaction;
    final AccessSteps access;
    final TopologySteps topology;

    private final Model model;
    private final Readers readers;
    private final Subscribers subscribers;

    /** @param sequence the steps up to and including the one that failed */
    record Failure(List<Operation> sequence, Throwable cause) {

        String text() {
            return cause instanceof Mismatch || cause instanceof AssertionError
                    ? String.valueOf(cause.getMessage())
                    : cause.toString();
        }
    }

    private Trial(Nodes nodes, Model model, Readers readers, Receiver receiver, OpenRooms rooms, Path backup) {
        this.model = model;
        this.readers = readers;
        subscribers = new Subscribers(nodes, model, rooms);
        messages = new MessageSteps(nodes, model, readers, subscribers);
        namespaces = new NamespaceSteps(nodes, model, readers, subscribers, backup);
        quotas = new QuotaSteps(nodes, model, messages);
        this.rooms = new RoomSteps(nodes, model, messages);
        changes = new ChangeSteps(nodes, model, messages, this.rooms);
        groups = new GroupSteps(nodes, model, receiver);
        compaction = new CompactionSteps(nodes, model, messages, groups);
        access = new AccessSteps(nodes);
        topology = new TopologySteps(nodes, model, messages, subscribers);
    }

    /** The trial's files are in a new directory below the parent, and are deleted afterwards. Rooms need client-js. */
    static Optional<Failure> run(List<Operation> sequence, Path parent, Optional<Path> clientJs, Progress progress)
            throws IOException {
        Path directory = Files.createTempDirectory(Files.createDirectories(parent), "trial-");
        Model model = new Model();
        try (Receiver receiver = new Receiver();
                Nodes nodes = new Nodes(directory, receiver.url());
                Readers readers = new Readers(nodes, model);
                OpenRooms rooms = new OpenRooms(nodes, model, clientJs)) {
            nodes.join(Site.GATEWAY);
            return new Trial(nodes, model, readers, receiver, rooms, directory.resolve("backup"))
                    .steps(sequence, progress);
        } finally {
            FileTree.delete(directory);
        }
    }

    private Optional<Failure> steps(List<Operation> sequence, Progress progress) throws IOException {
        for (int i = 0; i < sequence.size(); i++) {
            progress.say("  " + (i + 1) + " " + sequence.get(i));
            try {
                step(sequence.get(i));
            } catch (RuntimeException | AssertionError failed) {
                return Optional.of(new Failure(List.copyOf(sequence.subList(0, i + 1)), failed));
            }
        }
        return Optional.empty();
    }

    private void step(Operation operation) throws IOException {
        if (operation instanceof Operation.OnChannel change && !model.hasChannel(change.channel())) {
            return;
        }
        if (!(operation instanceof Operation.DuringOutage)) {
            topology.endOutage();
        }
        List<Model.Placed> letters = model.readable(Model.LETTERS);
        operation.apply(this);
        if (!letters.equals(model.readable(Model.LETTERS))) {
            readers.awaitRemovals(Model.LETTERS);
            readers.check(Model.LETTERS);
        }
        operation.affects().ifPresent(prefix -> {
            readers.check(prefix);
            subscribers.check(prefix);
        });
        groups.checkLag();
        if (!(operation instanceof Operation.OnChannel)) {
            access.checkRevoked();
        }
    }
}
