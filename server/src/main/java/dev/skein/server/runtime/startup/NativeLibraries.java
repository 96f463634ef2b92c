package dev.skein.server.runtime.startup;

import dev.skein.replication.store.NativeLibraryException;
import dev.skein.replication.store.NativeRocks;
import dev.skein.server.config.SkeinConfig;
import io.netty.channel.epoll.Epoll;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the native libraries before the node touches its data or its ports. */
public final class NativeLibraries {

    private static final Logger log = LoggerFactory.getLogger(NativeLibraries.class);
    private static final String NETTY_DIRECTORY = "io.netty.native.workdir";

    private NativeLibraries() {}

    /** @throws StartException if RocksDB cannot be loaded; Netty's epoll transport is optional */
    public static void load(SkeinConfig config) {
        try {
            NativeRocks.load();
        } catch (NativeLibraryException failed) {
            throw new StartException(ExitCode.FAILED, String.valueOf(failed.getMessage()), failed);
        }
        if (System.getProperty(NETTY_DIRECTORY) == null) {
            System.setProperty(NETTY_DIRECTORY, NativeRocks.parentDirectory().toString());
        }
        if (config.node().edge().isPresent() && "Linux".equals(System.getProperty("os.name")) && !Epoll.isAvailable()) {
            log.warn(
                    "cannot load Netty's epoll library from {}: {}. The gateway uses Java's sockets, which detect"
                            + " vanished clients later.",
                    System.getProperty(NETTY_DIRECTORY),
                    Epoll.unavailabilityCause().toString());
        }
    }
}
