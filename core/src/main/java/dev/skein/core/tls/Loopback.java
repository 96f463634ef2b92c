package dev.skein.core.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Addresses that only processes of the same machine can reach: the only ones for plain text. */
public final class Loopback {

    private static final Pattern IPV4 = Pattern.compile("127(\\.(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)){3}");
    private static final Pattern IPV6 = Pattern.compile("[0-9a-f]*:[0-9a-f:.]+");

    private Loopback() {}

    /**
     * Whether the host is a loopback address, or a local name that resolves to loopback addresses only. Local names are
     * {@code localhost}, its subdomains and the names in {@code /etc/hosts}. Any other name is not looked up, because
     * DNS could give another answer later.
     */
    public static boolean isLoopback(String host) {
        String name = host.toLowerCase(Locale.ROOT).replaceFirst("^\\[(.*:.*)]$", "$1");
        if (IPV4.matcher(name).matches()) {
            return true;
        }
        if (IPV6.matcher(name).matches()) {
            return resolvesToLoopback("[" + name + "]");
        }
        boolean local = name.matches("(.+\\.)?localhost\\.?") || HostsFile.NAMES.contains(name);
        return local && resolvesToLoopback(name);
    }

    private static boolean resolvesToLoopback(String host) {
        try {
            return Arrays.stream(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    /** Read once, when a name is first checked. */
    private static final class HostsFile {

        static final Set<String> NAMES = read();

        private static Set<String> read() {
            try (Stream<String> lines = Files.lines(Path.of("/etc/hosts"), StandardCharsets.ISO_8859_1)) {
                return lines.map(line -> line.replaceFirst("#.*", "").strip().toLowerCase(Locale.ROOT))
                        .flatMap(line -> Arrays.stream(line.split("\\s+")).skip(1))
                        .collect(Collectors.toUnmodifiableSet());
            } catch (IOException absent) {
                return Set.of();
            }
        }
    }
}
