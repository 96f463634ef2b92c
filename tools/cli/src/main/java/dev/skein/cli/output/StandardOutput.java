package dev.skein.cli.output;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Standard output as UTF-8 in every locale. Unlike {@code System.out}, it knows what it is connected to and why a write
 * failed.
 */
public final class StandardOutput extends PrintWriter {

    /** What the output is connected to. */
    public enum Kind {
        TERMINAL,
        PIPE,
        OTHER
    }

    private static final int TYPE_MASK = 0170000;
    private static final int TYPE_FIFO = 0010000;
    private static final int TYPE_CHARACTER_DEVICE = 0020000;

    private final Sink sink;
    private final Kind kind;

    StandardOutput(OutputStream stream, Kind kind) {
        this(new Sink(stream), kind);
    }

    private StandardOutput(Sink sink, Kind kind) {
        super(sink, true, StandardCharsets.UTF_8);
        this.sink = sink;
        this.kind = kind;
    }

    /** The output of this process. */
    public static StandardOutput open() {
        return new StandardOutput(new FileOutputStream(FileDescriptor.out), detect());
    }

    Kind kind() {
        return kind;
    }

    /** Writes bytes unchanged. Like the other methods, it reports a failure through {@link #check}. */
    void writeBytes(byte[] bytes) {
        flush();
        try {
            sink.write(bytes);
        } catch (IOException failed) {
            setError();
        }
    }

    /** Flushes, and throws {@link OutputException} if any write has failed. */
    public static void check(PrintWriter out) {
        if (!out.checkError()) {
            return;
        }
        if (out instanceof StandardOutput standard) {
            throw standard.kind == Kind.PIPE
                    ? OutputException.closedPipe()
                    : OutputException.because(String.valueOf(standard.sink.failure));
        }
        throw OutputException.because("write error");
    }

    /** {@code System.console()} alone is not enough: it is null whenever standard input is redirected. */
    @SuppressWarnings("SystemConsoleNull") // where it is never null, escaping is the safe choice
    private static Kind detect() {
        try {
            int type = (Integer) Files.getAttribute(Path.of("/dev/fd/1"), "unix:mode") & TYPE_MASK;
            return type == TYPE_CHARACTER_DEVICE ? Kind.TERMINAL : type == TYPE_FIFO ? Kind.PIPE : Kind.OTHER;
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException notUnix) {
            return System.console() == null ? Kind.OTHER : Kind.TERMINAL;
        }
    }

    /** Remembers the message of the exception that {@link PrintWriter} swallows. */
    private static final class Sink extends OutputStream {

        private final OutputStream stream;
        private volatile @Nullable String failure;

        Sink(OutputStream stream) {
            this.stream = stream;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                stream.write(bytes, offset, length);
            } catch (IOException failed) {
                failure = failed.getMessage();
                throw failed;
            }
        }
    }
}
