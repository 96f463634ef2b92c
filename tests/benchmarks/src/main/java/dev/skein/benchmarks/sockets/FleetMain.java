package dev.skein.benchmarks.sockets;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import tools.jackson.databind.ObjectMapper;

/** Clients with a WebSocket each, as a process of its own. For each line it is sent it answers one: a {@link FleetReport} in JSON. */
public final class FleetMain {

    private static final ObjectMapper JSON = new ObjectMapper();

    private FleetMain() {}

    /** @param args how many clients; addresses, with commas, the first one first; their channels, with commas, in turn */
    public static void main(String[] args) throws IOException {
        List<String> addresses = Arrays.asList(args[1].split(","));
        String[] channels = args[2].split(",");
        List<String> each = IntStream.range(0, Integer.parseInt(args[0]))
                .mapToObj(i -> channels[i % channels.length])
                .toList();
        PrintStream answers = System.out;
        // Whatever logs to the console doesn't answer anybody.
        System.setOut(System.err);
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (EdgeFleet fleet = new EdgeFleet(addresses, each)) {
            while (lines.readLine() != null) {
                answers.println(JSON.writeValueAsString(fleet.report()));
            }
        }
    }
}
