package dev.skein.cli.output;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import jdk.nio.Channels;

/**
 * Notices that the reader of standard output has left, without writing. This lets {@code skein subscribe | head} end on
 * a quiet channel. It needs Linux; elsewhere the next write notices.
 */
public final class PipeWatch {

    private PipeWatch() {}

    /** Runs the action on a daemon thread once the pipe has no reader. */
    public static void start(Runnable onClosed) {
        Thread thread = new Thread(() -> watch(onClosed), "skein-pipe-watch");
        thread.setDaemon(true);
        thread.start();
    }

    private static void watch(Runnable onClosed) {
        // Opened again, so that non-blocking mode does not affect the descriptor that is written to.
        try (FileOutputStream pipe = new FileOutputStream("/proc/self/fd/1", true);
                Selector selector = Selector.open()) {
            Channels.readWriteSelectableChannel(pipe.getFD(), new KeepOpen())
                    .configureBlocking(false)
                    .register(selector, SelectionKey.OP_READ);
            // The write end of a pipe never has data, so only POLLERR selects it.
            while (selector.select() == 0) {
                Thread.onSpinWait();
            }
        } catch (IOException | LinkageError unsupported) {
            return;
        }
        onClosed.run();
    }

    /** The stream owns the descriptor. */
    private static final class KeepOpen implements Channels.SelectableChannelCloser {

        @Override
        public void implCloseChannel(SelectableChannel channel) {}

        @Override
        public void implReleaseChannel(SelectableChannel channel) {}
    }
}
