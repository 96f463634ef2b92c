package dev.skein.systemtests.faults.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Files of a node that it can rebuild from its other data, seen from outside the process. */
interface DerivedIndex {

    /** Files that are in use and whose content is checksummed; empty while the node has none. */
    List<Path> files() throws IOException;

    /** Makes the node write such files. May have to be repeated. */
    void provoke() throws IOException, InterruptedException;

    /** Call before one of the files is damaged. The result tells when the node has replaced it. */
    Rebuild watch(Path file) throws IOException;

    /** The replacement of a damaged file. */
    @FunctionalInterface
    interface Rebuild {
        boolean isDone() throws IOException;
    }
}
