package dev.skein.core.text;

import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_32BE;
import static org.apache.commons.io.ByteOrderMark.UTF_32LE;
import static org.apache.commons.io.ByteOrderMark.UTF_8;

import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.input.BOMInputStream;

/** Reads small files as editors save them. Every failure has a message of the form {@code file: cause}. */
public final class TextFiles {

    private TextFiles() {}

    /** Opens a file, pipe or device. The stream supports {@code mark}. */
    public static InputStream open(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(file + ": is a directory (expected: a file)");
        }
        try {
            // Files.newInputStream seeks, which fails on a pipe.
            return new BufferedInputStream(new FileInputStream(file.toFile()));
        } catch (FileNotFoundException refused) {
            String cause = Files.notExists(file) ? "no such file" : "cannot be read: " + refused.getMessage();
            throw new IOException(file + ": " + cause, refused);
        }
    }

    /** Reads a whole stream, but never more than one byte past the limit. */
    public static byte[] readBytes(InputStream in, String name, int bytesMax) throws IOException {
        byte[] bytes = in.readNBytes(bytesMax + 1);
        if (bytes.length > bytesMax) {
            throw new IOException(name + ": too large (expected: at most " + Sizes.format(bytesMax) + ")");
        }
        return bytes;
    }

    /** Reads UTF-8, or the encoding that a byte order mark names. The mark is dropped, and line ends are unchanged. */
    public static String read(Path file, int bytesMax) throws IOException {
        try (InputStream in = open(file)) {
            return decode(readBytes(in, file.toString(), bytesMax), file.toString());
        }
    }

    /** Decodes like {@link #read}. Invalid bytes are refused, never replaced. */
    public static String decode(byte[] bytes, String name) throws IOException {
        Charset charset = charsetOf(bytes);
        CharsetDecoder decoder = charset.newDecoder();
        CharBuffer text = CharBuffer.allocate(bytes.length);
        boolean invalid = decoder.decode(ByteBuffer.wrap(bytes), text, true).isError();
        text.flip();
        if (invalid) {
            long line = 1 + text.chars().filter(character -> character == '\n').count();
            throw new IOException(name + ":" + line + ": not valid " + charset + " (expected: a file saved as UTF-8)");
        }
        if (text.chars().anyMatch(character -> character == 0)) {
            throw new IOException(
                    name + ": zero bytes, as in UTF-16 without a byte order mark (expected: a file saved as UTF-8)");
        }
        return text.hasRemaining() && text.get(0) == '\ufeff' ? text.position(1).toString() : text.toString();
    }

    /** The encoding that a byte order mark names, or else UTF-8. */
    public static Charset charsetOf(byte[] start) throws IOException {
        var marked = BOMInputStream.builder()
                .setByteArray(start)
                .setByteOrderMarks(UTF_8, UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE);
        try (BOMInputStream in = marked.get()) {
            return in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : StandardCharsets.UTF_8;
        }
    }
}
