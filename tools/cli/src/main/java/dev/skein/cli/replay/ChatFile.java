package dev.skein.cli.replay;

import dev.skein.cli.messages.LineReader;
import dev.skein.core.Limits;
import dev.skein.core.text.Sizes;
import dev.skein.core.text.TextFiles;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Reads recorded chat: one message a line, four fields separated by tabs ({@code ts_ms}, {@code channel},
 * {@code sender}, {@code text}), with the escapes {@code \\}, {@code \t}, {@code \n} and {@code \r}. Gzipped or not.
 * Blank lines, a header line and spaces around the first three fields are ignored; {@link LineReader} handles encodings
 * and line ends. Not thread-safe.
 */
public final class ChatFile implements AutoCloseable {

    private static final int LINE_BYTES_MAX = 1 << 20;
    private static final int ROOM_BYTES_MAX = 256;
    private static final int SHOWN_MAX = 60;
    private static final int GZIP_MAGIC = 0x1f8b;
    private static final String[] FIELDS = {"ts_ms", "channel", "sender", "text"};
    private static final Pattern HEADER = Pattern.compile("(?i) *ts_ms *\t *channel *\t *sender *\t *text\\s*");
    private static final Pattern FIRST_SEPARATOR = Pattern.compile(" *\"?\\w+\"?(?: *([,;|])| )");

    private final InputStream in;
    private final Path path;
    private final LineReader reader;
    private long line;

    private ChatFile(Path path, InputStream in) throws IOException {
        this.in = in;
        this.path = path;
        this.reader = new LineReader(in, LINE_BYTES_MAX);
    }

    /** Opens a file. */
    public static ChatFile open(Path path) throws IOException {
        InputStream raw = TextFiles.open(path);
        try {
            raw.mark(2);
            int magic = (raw.read() << 8) | raw.read();
            raw.reset();
            return new ChatFile(path, magic == GZIP_MAGIC ? new GZIPInputStream(raw, 1 << 16) : raw);
        } catch (IOException failed) {
            raw.close();
            throw unreadable(path, failed);
        }
    }

    /**
     * The next message, or empty at the end.
     *
     * @throws MalformedLineException when the line can't be read; the next call goes on with the line behind it
     */
    public Optional<ChatMessage> next() throws IOException, MalformedLineException {
        for (byte[] bytes = readLine(); bytes != null; bytes = readLine()) {
            // Files that were concatenated have byte order marks inside.
            String text = decode(bytes);
            text = text.startsWith("\ufeff") ? text.substring(1) : text;
            if (!text.isBlank() && !HEADER.matcher(text).matches()) {
                return Optional.of(parse(text));
            }
        }
        return Optional.empty();
    }

    /** Lines read so far. */
    public long lines() {
        return line;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    private byte @Nullable [] readLine() throws IOException, MalformedLineException {
        try {
            return reader.next();
        } catch (LineReader.TooLongException tooLong) {
            throw new MalformedLineException(
                    reader.number(), "line", "too long", "at most " + Sizes.format(LINE_BYTES_MAX));
        } catch (IOException failed) {
            throw unreadable(path, failed);
        } finally {
            line = reader.number();
        }
    }

    private static IOException unreadable(Path path, IOException failed) {
        boolean gzip = failed instanceof ZipException || failed instanceof EOFException;
        return new IOException(
                path + ": " + (gzip ? "the gzip data is truncated or corrupt" : failed.getMessage()), failed);
    }

    private String decode(byte[] bytes) throws MalformedLineException {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException notUtf8) {
            throw new MalformedLineException(line, "line", bytes.length + " bytes", "UTF-8");
        }
    }

    private ChatMessage parse(String text) throws MalformedLineException {
        String[] fields = text.split("\t", -1);
        if (fields.length < FIELDS.length
                || !Arrays.stream(fields).skip(FIELDS.length).allMatch(String::isBlank)) {
            throw new MalformedLineException(
                    line, "line", shape(text, fields.length), "ts_ms, channel, sender and text, separated by tabs");
        }
        return new ChatMessage(
                line,
                time(fields[0].strip()),
                room(unescape(1, fields[1].strip())),
                sender(unescape(2, fields[2].strip())),
                unescape(3, fields[3]));
    }

    /** Names the likely reason for a wrong number of fields. */
    private static String shape(String text, int fields) {
        Matcher separator = FIRST_SEPARATOR.matcher(text);
        if (fields < FIELDS.length && separator.lookingAt()) {
            return "fields separated by "
                    + switch (Objects.requireNonNullElse(separator.group(1), " ")) {
                        case "," -> "commas";
                        case ";" -> "semicolons";
                        case "|" -> "vertical bars";
                        default -> "spaces";
                    };
        }
        if (text.indexOf('\0') >= 0) {
            return "zero bytes, as in UTF-16 without a byte order mark";
        }
        return fields + " fields" + (text.indexOf('\r') >= 0 ? ", and CR without LF as a line end" : "");
    }

    private long time(String value) throws MalformedLineException {
        try {
            long time = Long.parseLong(value);
            if (time >= 0) {
                return time;
            }
        } catch (NumberFormatException notANumber) {
            // Refused below.
        }
        throw new MalformedLineException(line, FIELDS[0], shown(value), "milliseconds since 1970");
    }

    private String room(String value) throws MalformedLineException {
        boolean valid = !value.isEmpty()
                && value.getBytes(StandardCharsets.UTF_8).length <= ROOM_BYTES_MAX
                && value.codePoints().noneMatch(Character::isISOControl);
        if (!valid) {
            throw new MalformedLineException(
                    line,
                    FIELDS[1],
                    shown(value),
                    "1 to " + ROOM_BYTES_MAX + " bytes of UTF-8 without control characters");
        }
        return value;
    }

    private String sender(String value) throws MalformedLineException {
        if (value.getBytes(StandardCharsets.UTF_8).length > Limits.AUTHOR_BYTES_MAX) {
            throw new MalformedLineException(
                    line, FIELDS[2], shown(value), "at most " + Limits.AUTHOR_BYTES_MAX + " bytes of UTF-8");
        }
        return value;
    }

    private String unescape(int field, String value) throws MalformedLineException {
        if (value.indexOf('\\') < 0) {
            return value;
        }
        StringBuilder plain = new StringBuilder(value.length());
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c != '\\') {
                plain.append(c);
            } else {
                plain.append(escaped(field, value, ++i));
            }
        }
        return plain.toString();
    }

    private char escaped(int field, String value, int at) throws MalformedLineException {
        char code = at < value.length() ? value.charAt(at) : 0;
        return switch (code) {
            case '\\' -> '\\';
            case 't' -> '\t';
            case 'n' -> '\n';
            case 'r' -> '\r';
            default ->
                throw new MalformedLineException(
                        line, FIELDS[field], shown(value), "only the escapes \\\\, \\t, \\n and \\r");
        };
    }

    private static String shown(String value) {
        StringBuilder visible = new StringBuilder("\"");
        value.codePoints()
                .limit(SHOWN_MAX)
                .forEach(c -> visible.append(
                        Character.isISOControl(c) ? String.format("\\u%04x", c) : Character.toString(c)));
        return visible.append(value.length() > SHOWN_MAX ? "...\"" : "\"").toString();
    }
}
