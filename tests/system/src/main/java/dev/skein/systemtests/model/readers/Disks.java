package dev.skein.systemtests.model.readers;

import static dev.skein.systemtests.model.nodes.Calls.eventually;
import static dev.skein.systemtests.model.nodes.Calls.retry;
import static dev.skein.systemtests.model.nodes.Mismatch.expect;
import static dev.skein.systemtests.model.nodes.Mismatch.expectEqual;

import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.nodes.Site;
import dev.skein.systemtests.model.reference.Item;
import dev.skein.systemtests.model.reference.Model;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Compares the bytes in the nodes' files with the model, once erasure has been reported. */
public final class Disks {

    private Disks() {}

    /** Each node must hold exactly the readable messages that residency allows in its region. */
    public static void check(Nodes nodes, Model model) {
        for (Site site : Site.STORAGE) {
            Set<Integer> expected = new TreeSet<>();
            for (Model.Placed message : model.readable("")) {
                boolean homeOnly =
                        model.namespace(Model.namespaceOf(message.channel())).isHomeOnly();
                if (message.item().hasPayload() && (!homeOnly || Site.VOTERS.contains(site))) {
                    expected.add(message.item().number());
                }
            }
            Path directory = nodes.at(site).directory();
            Map<Integer, Path> surplus = retry(() -> marks(directory));
            boolean complete = surplus.keySet().containsAll(expected);
            surplus.keySet().removeAll(expected);
            expect(surplus.isEmpty(), "removed messages on the disk of " + site, surplus, "none");
            if (!complete) {
                eventually(() -> expectEqual(
                        "messages on the disk of " + site, marks(directory).keySet(), expected));
            }
        }
    }

    private static Map<Integer, Path> marks(Path directory) throws IOException {
        Map<Integer, Path> marks = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Item.MARK
                        .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .results()
                        .forEach(mark -> marks.put(Integer.valueOf(mark.group(1)), directory.relativize(file)));
            }
        }
        return marks;
    }
}
