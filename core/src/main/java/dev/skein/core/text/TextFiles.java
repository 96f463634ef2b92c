package dev.skein.core.text;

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

    /** Reads UTF-8, UTF-16 or UTF-32 text, without its byte order mark. Line ends are unchanged. */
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
        return text.hasRemaining() && text.get(0) == '\ufeff' ? text.position(1).toString() : text.toString();
    }

    /**
     * The encoding of a text, given at least its first four bytes. Without a byte order mark, the zero bytes of a first
     * ASCII character tell, as in YAML 1.2, section 5.2.
     */
    public static Charset charsetOf(byte[] start) {
        int first = byteAt(start, 0);
        int second = byteAt(start, 1);
        if (first == 0 && second == 0) {
            return Charset.forName("UTF-32BE");
        }
        if ((first == 0xff && second == 0xfe) || second == 0) {
            boolean wide = byteAt(start, 2) == 0 && byteAt(start, 3) == 0;
            return wide ? Charset.forName("UTF-32LE") : StandardCharsets.UTF_16LE;
        }
        return (first == 0xfe && second == 0xff) || first == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }

    private static int byteAt(byte[] bytes, int index) {
        return index < bytes.length ? bytes[index] & 0xff : -1;
    }
}
