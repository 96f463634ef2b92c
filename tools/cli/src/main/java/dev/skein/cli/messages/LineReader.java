package dev.skein.cli.messages;

import dev.skein.core.text.Sizes;
import dev.skein.core.text.TextFiles;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Splits a stream into lines of bytes, in bounded memory. A line ends with LF or CRLF. A byte order mark at the start
 * is dropped, and text that it marks as UTF-16 or UTF-32 becomes UTF-8. All other bytes are kept. Not thread-safe.
 */
public final class LineReader {

    /** How much of an overlong line is skipped to reach the next one. */
    private static final int SKIP_BYTES_MAX = 16 << 20;

    private final InputStream in;
    private final int bytesMax;
    private final byte[] buffer = new byte[1 << 16];
    private final @Nullable Reader wide;
    private int position;
    private int limit;
    private long number;
    private boolean insideLongLine;

    /** A line is longer than the limit. The next call continues after it. */
    public static final class TooLongException extends IOException {

        private static final long serialVersionUID = 1;

        TooLongException(long line, int bytesMax) {
            super("line " + line + ": too long (expected: at most " + Sizes.format(bytesMax) + ")");
        }
    }

    public LineReader(InputStream stream, int bytesMax) throws IOException {
        this.in = new BufferedInputStream(stream);
        this.bytesMax = bytesMax;
        Charset charset = skipByteOrderMark(in);
        this.wide = charset.equals(StandardCharsets.UTF_8) ? null : new InputStreamReader(in, charset.newDecoder());
    }

    /** The next line without its end, or null at the end of the stream. */
    public byte @Nullable [] next() throws IOException {
        skipRestOfLongLine();
        if (!fill()) {
            return null;
        }
        number++;
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        boolean ended = false;
        while (!ended && line.size() <= bytesMax + 1 && fill()) {
            int end = lineEnd();
            line.write(buffer, position, end - position);
            ended = end < limit;
            position = ended ? end + 1 : end;
        }
        byte[] bytes = line.toByteArray();
        int length = ended && bytes.length > 0 && bytes[bytes.length - 1] == '\r' ? bytes.length - 1 : bytes.length;
        if (length > bytesMax) {
            insideLongLine = !ended;
            throw new TooLongException(number, bytesMax);
        }
        return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }

    /** The number of the last line that was read, from 1. */
    public long number() {
        return number;
    }

    /** Whether a whole line is buffered, so that {@link #next} will not block. Reads what has already arrived. */
    boolean hasBufferedLine() throws IOException {
        if (wide == null && lineEnd() == limit && in.available() > 0) {
            System.arraycopy(buffer, position, buffer, 0, limit - position);
            limit -= position;
            position = 0;
            limit += Math.max(0, in.read(buffer, limit, buffer.length - limit));
        }
        return lineEnd() < limit;
    }

    private void skipRestOfLongLine() throws IOException {
        int skipped = 0;
        while (insideLongLine && fill()) {
            int end = lineEnd();
            skipped += end - position;
            if (skipped > SKIP_BYTES_MAX) {
                throw new IOException("line " + number + ": no line end within " + Sizes.format(SKIP_BYTES_MAX)
                        + " (expected: lines of at most " + Sizes.format(bytesMax) + ")");
            }
            insideLongLine = end == limit;
            position = insideLongLine ? end : end + 1;
        }
    }

    private int lineEnd() {
        int end = position;
        while (end < limit && buffer[end] != '\n') {
            end++;
        }
        return end;
    }

    private boolean fill() throws IOException {
        if (position == limit) {
            position = 0;
            limit = Math.max(0, wide == null ? in.read(buffer) : transcode(wide));
        }
        return position < limit;
    }

    private int transcode(Reader reader) throws IOException {
        char[] text = new char[buffer.length / 4];
        try {
            int length = Math.max(0, reader.read(text, 0, text.length - 1));
            if (length > 0 && Character.isHighSurrogate(text[length - 1])) {
                text[length++] = (char) reader.read();
            }
            byte[] bytes = new String(text, 0, length).getBytes(StandardCharsets.UTF_8);
            System.arraycopy(bytes, 0, buffer, 0, bytes.length);
            return bytes.length;
        } catch (CharacterCodingException invalid) {
            throw new IOException(
                    "the input starts with a UTF-16 or UTF-32 byte order mark, but is not valid in that encoding",
                    invalid);
        }
    }

    /** Reads ahead only if the first byte can start a mark, so that a short first line does not wait for more input. */
    private static Charset skipByteOrderMark(InputStream in) throws IOException {
        in.mark(4);
        int first = in.read();
        in.reset();
        if (first != 0xef && first != 0xff && first != 0xfe && first != 0) {
            return StandardCharsets.UTF_8;
        }
        byte[] start = in.readNBytes(4);
        in.reset();
        Charset charset = TextFiles.charsetOf(start);
        byte[] mark = "\ufeff".getBytes(charset);
        boolean marked = start.length >= mark.length && Arrays.equals(start, 0, mark.length, mark, 0, mark.length);
        // Binary data can start with FF FE too, so a two-byte mark counts only before a Latin-1 character.
        boolean plausible = mark.length != 2 || (start.length == 4 && (start[2] == 0) != (start[3] == 0));
        if (!marked || !plausible) {
            return StandardCharsets.UTF_8;
        }
        in.skipNBytes(mark.length);
        return charset;
    }
}
