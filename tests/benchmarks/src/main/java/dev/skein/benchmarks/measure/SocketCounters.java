package dev.skein.benchmarks.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What each TCP socket has sent, at one moment. The counters are the kernel's {@code tcp_info}, read
 * with {@code ss} of iproute2. A socket that closes between two readings is missing from their difference.
 */
final class SocketCounters {

    private static final List<String> COMMAND = List.of("ss", "--tcp", "--info", "--extended", "--numeric", "-O");
    private static final Pattern INODE = Pattern.compile(" ino:(\\d+)");
    private static final Pattern BYTES = Pattern.compile(" bytes_sent:(\\d+)");
    private static final Pattern SEGMENTS = Pattern.compile(" data_segs_out:(\\d+)");

    private final Map<Long, Sent> byInode = new HashMap<>();

    /** @param listing the output of {@code ss}, a line per socket */
    SocketCounters(String listing) {
        listing.lines()
                .forEach(line ->
                        byInode.put(number(INODE, line), new Sent(number(BYTES, line), number(SEGMENTS, line))));
    }

    /** Empty without {@code ss}. */
    static Optional<SocketCounters> read() {
        try {
            Process ss = new ProcessBuilder(COMMAND)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String listing = new String(ss.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            return ss.onExit().join().exitValue() == 0 ? Optional.of(new SocketCounters(listing)) : Optional.empty();
        } catch (IOException notInstalled) {
            return Optional.empty();
        }
    }

    /** ss omits counters that are 0. */
    private static long number(Pattern field, String line) {
        Matcher matcher = field.matcher(line);
        return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
    }

    /** What the open sockets of these processes have sent since an earlier reading. */
    Sent since(SocketCounters earlier, List<ProcessGauge> processes) {
        return processes.stream()
                .flatMap(process -> process.socketInodes().stream())
                .filter(byInode::containsKey)
                .map(inode -> sent(inode).minus(earlier.sent(inode)))
                .reduce(Sent.NOTHING, Sent::plus);
    }

    private Sent sent(long inode) {
        return byInode.getOrDefault(inode, Sent.NOTHING);
    }
}
