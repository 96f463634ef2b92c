package dev.skein.testkit.internal;

import java.net.BindException;
import java.nio.file.Path;
import java.util.List;

/** The nodes of one cluster. This is the only type that the application's class loader and the server's share. */
public interface Nodes extends AutoCloseable {

    /** Starts a node for each configuration file. If one cannot start, none is left running. */
    void start(List<Path> configurations) throws BindException;

    /** Stops a node without a handover. */
    void crash(String id);

    /** Starts stopped nodes, all at once, on their old data and ports. */
    void restart(List<String> ids);

    @Override
    void close();
}
